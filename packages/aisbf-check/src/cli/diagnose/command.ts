import { Command } from 'commander';
import type { AfterRun } from '../cluster-run/run-command.js';
import { firstOption, type RunCommandOptions, withClusterArgument, withRunOptions, withShardOption } from '../options/run-options.js';
import type { Io } from '../process/io.js';

/** Runs `diagnose` to its end, as a command line would; its exit code goes to `io`. */
export async function diagnose(options: RunCommandOptions, io: Io, afterRun?: AfterRun): Promise<void> {
  const { runCommand } = await import('../cluster-run/run-command.js');
  await runCommand('diagnose', options, io, afterRun);
}

/** `diagnose`: asks, judges, names the suspect. Fast: no Vitest. */
export function diagnoseCommand(io: Io): Command {
  const command = new Command('diagnose').description('probe every node, judge the responses and name the root cause');
  return withShardOption(withRunOptions(withClusterArgument(command)))
    .addOption(firstOption('--first'))
    .action((_file: unknown, options: RunCommandOptions) => diagnose(options, io));
}
