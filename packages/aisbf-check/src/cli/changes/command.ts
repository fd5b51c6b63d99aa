import { Command } from 'commander';
import type { Io } from '../process/io.js';
import type { ChangesOptions } from './run.js';

export function changesCommand(io: Io): Command {
  return new Command('changes')
    .description('show what changed in the cluster since it last worked')
    .argument('[before]', 'record of the earlier run (default: the last green run)')
    .argument('[after]', 'record of the later run (default: the newest run)')
    .option('--folder <folder>', 'folder of the run records', 'reports')
    .option('--cluster <file>', 'cluster file that selects the runs (default: as in diagnose, if it exists)')
    .option('--json', 'print one JSON document on stdout instead of text')
    .action(async (before: string | undefined, after: string | undefined, options: ChangesOptions) => {
      const { runChanges } = await import('./run.js');
      await runChanges(before, after, options, io);
    });
}
