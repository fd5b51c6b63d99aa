import process from 'node:process';
import type { CommandKit } from 'aisbf-check/commands';
import type { Command } from 'commander';
import { configOption, pythonOption } from './lab.js';
import type { ReproduceCommandOptions } from './reproduce-run.js';

/** Defines `aisbf-check reproduce`, which turns the recorded requests and responses of a failing cluster into a local lab that fails in the same way. */
export function reproduceCommand({ Command, InvalidArgumentError, io, Option }: CommandKit): Command {
  const toMinutes = (text: string): number => {
    const minutes = Number(text);
    if (!Number.isFinite(minutes) || minutes <= 0) throw new InvalidArgumentError('enter a number of minutes.');
    return minutes;
  };
  return new Command('reproduce')
    .description('rebuild a recorded failure on this machine and write a test; with --config, one that runs on your own AISBF files')
    .argument('<record>', 'run record of diagnose or gate; the cluster itself is not needed')
    .option('--out <dir>', 'folder for the test, lab.json and README.md (default: reports/reproduce-NAME)')
    .addOption(configOption({ Option }).conflicts(['minimise', 'byComparison', 'anonymise']))
    .addOption(new Option('--engine <engine>', 'what the lab runs on (default: native, else docker)').choices(['native', 'docker']))
    .addOption(
      new Option('--node-kind <kind>', 'fake or released nodes; --config takes released ones if your files need them')
        .choices(['fake', 'real'])
        .default('fake'),
    )
    .addOption(pythonOption({ Option }))
    .option('--within <minutes>', 'time limit of the search for the fault', toMinutes, 5)
    .option('--minimise', 'then remove checks, routes, identities and nodes that the failure does not need')
    .option('--by-comparison', 'look for the fault by what fails and where, not by the names of the findings')
    .option('--anonymise', 'replace the names of nodes, identities, routes and providers in all output')
    .option('--json', 'print one JSON document on stdout instead of the text')
    .action(async (record: string, options: ReproduceCommandOptions, command: Command) => {
      const { reproduce } = await import('./reproduce-run.js');
      const isNodeKindChosen = command.getOptionValueSource('nodeKind') !== 'default';
      process.exitCode = await reproduce(record, { ...options, isNodeKindChosen }, io);
    });
}
