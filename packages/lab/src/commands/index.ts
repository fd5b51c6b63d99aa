import type { CommandKit, Complaint } from 'aisbf-check/commands';
import type { Command } from 'commander';
import { allEngines } from '../engines/engines.js';
import { drillCommand } from './drill.js';
import { labCommand } from './lab.js';
import { reproduceCommand } from './reproduce.js';

/** The commands that this package adds to `aisbf-check`. */
export const commands = (kit: CommandKit): readonly Command[] => [labCommand(kit), drillCommand(kit), reproduceCommand(kit)];

/** The lines that the lab adds to the report of `aisbf-check doctor`. */
export const examine = async (): Promise<readonly Complaint[]> =>
  Promise.all(
    allEngines.map(async (engine): Promise<Complaint> => {
      const availability = await engine.available();
      const ready = availability === true;
      return { title: `lab engine ${engine.name}`, state: ready ? 'ok' : 'note', detail: ready ? 'can be used' : availability };
    }),
  );
