import { type CommandKit, withClusterArgument, withRunOptions, withTestCommand } from 'aisbf-check/commands';
import type { Command } from 'commander';
import { daysParser } from './days-option.js';
import type { NightlyOptions } from './nightly-options.js';
import { uploadOption } from './upload-option.js';

export function nightlyCommand({ Command, InvalidArgumentError, Option, io }: CommandKit): Command {
  return withRunOptions(withTestCommand(withClusterArgument(new Command('nightly'))))
    .description('diagnose, write an HTML report, add the run to the history, send alerts on new, worse or resolved findings')
    .addOption(uploadOption({ Option, InvalidArgumentError }))
    .addOption(
      new Option('--keep-records <days>', 'first delete older run records of this cluster, except the last green one (default: keep all)')
        .argParser(daysParser({ InvalidArgumentError }))
        .conflicts('record'),
    )
    .action(async (_file: unknown, options: NightlyOptions) => {
      const { nightly } = await import('./nightly-run.js');
      await nightly(options, io);
    });
}
