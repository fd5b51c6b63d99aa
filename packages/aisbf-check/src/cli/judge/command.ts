import { Command } from 'commander';
import { withReportOptions } from '../options/report-options.js';
import type { Io } from '../process/io.js';
import type { JudgeOptions } from './run.js';

export function judgeCommand(io: Io): Command {
  const command = new Command('judge').description('judge a stored run record again').argument('<record>', 'a run record (NDJSON)');
  return withReportOptions(command)
    .option('--cluster <file>', 'cluster file whose folder has your custom checks (default: as in diagnose)')
    .option('--junit <file>', 'write JUnit XML too')
    .option('--allure <dir>', 'write Allure results too')
    .action(async (path: string, options: JudgeOptions) => {
      const { runJudge } = await import('./run.js');
      await runJudge(path, options, io);
    });
}
