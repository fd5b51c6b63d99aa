import type { CommandKit, Complaint } from 'aisbf-check/commands';
import type { Command } from 'commander';
import { allEngines } from '../engines.js';
import { labCommand } from './lab.js';
import { reproduceCommand } from './reproduce.js';
import { scoreCommand } from './score.js';

/** The commands that this package adds to `aisbf-check`. */
export const commands = (kit: CommandKit): readonly Command[] => [labCommand(kit), reproduceCommand(kit), scoreCommand(kit)];

/** Reports whether each lab engine is available on this machine, for `aisbf-check doctor`. */
export const examine = async (): Promise<readonly Complaint[]> =>
  Promise.all(
    allEngines.map(async (engine): Promise<Complaint> => {
      const available = await engine.available();
      const ready = available === true;
      return { title: `lab engine ${engine.name}`, state: ready ? 'ok' : 'note', detail: ready ? 'can be used' : available };
    }),
  );
