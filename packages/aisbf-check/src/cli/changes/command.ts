import { Command } from 'commander';
import type { Io } from '../process/io.js';
import type { ChangesOptions } from './run.js';

/** `changes [BEFORE] [AFTER]`: what is different in the cluster itself. */
export function changesCommand(io: Io): Command {
  return new Command('changes')
    .description('show what changed in the cluster since it last worked')
    .argument('[before]', 'record of the earlier run (default: the last green run)')
    .argument('[after]', 'record of the later run (default: the newest run)')
    .option('--folder <folder>', 'where the records are', 'reports')
    .option('--cluster <file>', 'cluster file that says whose runs to take (default: as in diagnose, if it is there)')
    .option('--json', 'print one JSON document on stdout instead of the lines')
    .action(async (before: string | undefined, after: string | undefined, options: ChangesOptions) => {
      const { changes } = await import('./run.js');
      await changes(before, after, options, io);
    });
}
