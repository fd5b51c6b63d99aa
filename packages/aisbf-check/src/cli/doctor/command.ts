import { Command } from 'commander';
import { proxyOption } from '../options/proxy-option.js';
import { withClusterArgument } from '../options/run-options.js';
import type { Io } from '../process/io.js';
import type { DoctorOptions } from './run.js';

export function doctorCommand(io: Io): Command {
  return withClusterArgument(new Command('doctor'))
    .description('check the cluster file, its tokens and database permissions, and this machine')
    .option('--cluster <file>', 'cluster file (default: $AISBF_CHECK_CLUSTER, else aisbf-check.yaml)')
    .addOption(proxyOption())
    .option('--json', 'print the results as JSON on stdout')
    .action(async (_file: unknown, options: DoctorOptions) => {
      const { runDoctor } = await import('./run.js');
      await runDoctor(options, io);
    });
}
