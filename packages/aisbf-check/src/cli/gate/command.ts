import { Command } from 'commander';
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
import { parseDuration } from '../options/timeout.js';
import type { Io } from '../process/io.js';

export function gateCommand(io: Io): Command {
  const command = new Command('gate').description('gate a deployment: run the diagnosis, write JUnit, and fail on findings');
  return withShardOption(withRunOptions(withTestCommand(withClusterArgument(withOptionGroups(command)))))
    .addOption(quickOption())
    .addOption(stopAtFirstOption('--bail').implies({ first: true }))
    .option('--wait <duration>', 'first wait up to a time such as 5m until all nodes are there, respond and run one version', parseDuration)
    .option('--against <file>', 'also fail for configuration that differs from this cluster file or run record; that cluster is only read')
    .option('--junit <file>', 'JUnit XML to write (default: reports/junit.xml)')
    .option('--allure <dir>', 'write Allure results too')
    .action(async (_file: unknown, options: RunCommandOptions) => {
      const { runCommand } = await import('../cluster-run/run-command.js');
      await runCommand('gate', options, io);
    });
}
