import { type CommandKit, parseDuration, withClusterArgument, withSelectionOptions } from 'aisbf-check/commands';
import type { Command } from 'commander';
import type { WatchOptions } from './watch-options.js';

const MINUTE_MS = 60_000;

export function watchCommand({ Command, io }: CommandKit): Command {
  return withSelectionOptions(withClusterArgument(new Command('watch')))
    .description('probe repeatedly during an incident, and show what changes')
    .option('--every <duration>', 'time from the start of one run to the next, such as 30s or 5m (default: 60s)', parseDuration, MINUTE_MS)
    .option(
      '--for <duration>',
      'end after this time (default: at Ctrl-C, or when the budget of the cluster file is used up)',
      parseDuration,
    )
    .option('--first', 'end each run at the first finding that fails it')
    .action(async (_file: unknown, options: WatchOptions) => {
      const { watch } = await import('./watch-run.js');
      await watch(options, io);
    });
}
