import type { CommandKit, Complaint } from 'aisbf-check/commands';
import type { Command } from 'commander';
import { allEngines } from '../engines.js';
import { drillCommand } from './drill.js';
import { labCommand } from './lab.js';
import { reproduceCommand } from './reproduce.js';
import { scoreCommand } from './score.js';

/** The commands that this package adds to `aisbf-check`. */
export const commands = (kit: CommandKit): readonly Command[] => [
  labCommand(kit),
  drillCommand(kit),
  reproduceCommand(kit),
  scoreCommand(kit),
];

/**
 * Reports to `aisbf-check doctor` whether each lab engine (local processes or Docker) is available on this machine.
 * A `Complaint` is one line of the doctor's report. Despite its name, it can also report success.
 */
export const examine = async (): Promise<readonly Complaint[]> =>
  Promise.all(
    allEngines.map(async (engine): Promise<Complaint> => {
      // The result is true, or the reason why the engine is unavailable.
      const availability = await engine.available();
      const ready = availability === true;
      return { title: `lab engine ${engine.name}`, state: ready ? 'ok' : 'note', detail: ready ? 'can be used' : availability };
    }),
  );
