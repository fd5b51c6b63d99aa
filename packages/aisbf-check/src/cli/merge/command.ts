import { Command } from 'commander';
import { withReportOptions } from '../options/report-options.js';
import type { Io } from '../process/io.js';
import type { MergeOptions } from './run.js';

export function mergeCommand(io: Io): Command {
  const command = new Command('merge')
    .description('judge the records of all shards of a run, or of several vantage points, as one')
    .argument('<records...>', 'run records (NDJSON)');
  return withReportOptions(command)
    .option('--cluster <file>', 'cluster file whose folder has your custom checks (default: as in diagnose)')
    .option('--record <file>', 'keep the merged record, which judge, replay, export and compare read like any other')
    .option('--junit <file>', 'write JUnit XML too')
    .option('--allure <dir>', 'write Allure results too')
    .action(async (paths: readonly string[], options: MergeOptions) => {
      const { runMerge } = await import('./run.js');
      await runMerge(paths, options, io);
    });
}
