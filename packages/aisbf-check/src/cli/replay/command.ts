import { Command, Option } from 'commander';
import { allowances, list } from '../options/run-options.js';
import { withTestCommand } from '../options/test-command-option.js';
import type { Io } from '../process/io.js';
import type { ReplayOptions } from './run.js';

export function replayCommand(io: Io): Command {
  const command = new Command('replay')
    .description("re-run the tests of a run record's findings, to see if they are fixed")
    .argument('<record>', 'a run record (NDJSON)');
  return withTestCommand(command)
    .option('--cluster <file>', 'cluster file (default: that of the recorded run, if it is here)')
    .option('--allow <effects>', 'permitted side effects: spends, mutates, harm', allowances)
    .option('--test-case <ids>', 'only the tests with these ids, which judge --all and --json show', list)
    .option('--node <ids>', 'verify only the failures on these nodes; the others get the same requests, as controls', list)
    .option('--vantage <name>', 'for a record of several vantage points: only what failed from this one; run the command there')
    .addOption(new Option('--via <way>', 'only direct requests, or only those through the balancer').choices(['direct', 'balancer']))
    .option('--record <file>', 'run record to write (default: reports/<cluster>-<time>.ndjson)')
    .option('--other-cluster', "replay on another cluster than the record's, such as a lab, or one that has moved")
    .option('--json', 'print one JSON document on stdout instead of text')
    .action(async (path: string, options: ReplayOptions) => {
      const { runReplay } = await import('./run.js');
      await runReplay(path, options, io);
    });
}
