import { Command } from 'commander';
import type { AfterRun, RunListeners } from '../cluster-run/run-command.js';
import { withOptionGroups } from '../options/option-groups.js';
import {
  quickOption,
  type RunCommandOptions,
  stopAtFirstOption,
  withClusterArgument,
  withRunOptions,
  withShardOption,
} from '../options/run-options.js';
import { withTestCommand } from '../options/test-command-option.js';
import type { Io } from '../process/io.js';

/** Runs `diagnose` as the command line would, and passes the exit code to `io.end`. */
export async function diagnose(options: RunCommandOptions, io: Io, afterRun?: AfterRun, listeners?: RunListeners): Promise<void> {
  const { runCommand } = await import('../cluster-run/run-command.js');
  await runCommand('diagnose', options, io, afterRun, listeners);
}

/** Defines `diagnose`, which probes the cluster and reports the root cause of failures. It does not load Vitest, so it starts quickly. */
export function diagnoseCommand(io: Io): Command {
  const command = new Command('diagnose').description('probe every node, judge the responses and name the root cause');
  return withShardOption(withRunOptions(withTestCommand(withClusterArgument(withOptionGroups(command)))))
    .addOption(quickOption())
    .addOption(stopAtFirstOption('--first'))
    .action((_file: unknown, options: RunCommandOptions) => diagnose(options, io));
}
