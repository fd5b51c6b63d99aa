import type { CommandKit } from 'aisbf-check/commands';
import type { Command } from 'commander';
import { daysParser } from './days-option.js';
import type { HistoryOptions } from './history-run.js';

export function historyCommand({ Command, InvalidArgumentError, io }: CommandKit): Command {
  const toDays = daysParser({ InvalidArgumentError });
  return new Command('history')
    .description('findings over many runs: new, ongoing, reopened, resolved; and flaky tests')
    .argument('[place]', 'folder with run records (its history is kept in history.sqlite), or a history file', 'reports')
    .option(
      '--cluster-name <name>',
      'which history to show, by the name that this command prints (default: that of the cluster file here, else that of the latest run)',
    )
    .option('--since <days>', 'show only runs of the last N days', toDays, 30)
    .option('--keep <days>', 'remove older runs from the history; their record files stay', toDays)
    .option('--json', 'print one JSON document on stdout instead of the lines')
    .action(async (folder: string, options: HistoryOptions) => {
      const { history } = await import('./history-run.js');
      await history(folder, options, io);
    });
}
