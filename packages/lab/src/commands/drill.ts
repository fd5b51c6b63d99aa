import process from 'node:process';
import { type CommandKit, list, parseDuration, withClusterArgument } from 'aisbf-check/commands';
import type { Command } from 'commander';
import type { DrillCommandOptions } from './drill-run.js';
import { configOption, pythonOption } from './lab.js';

export function drillCommand({ Command, io, Option }: CommandKit): Command {
  return withClusterArgument(new Command('drill'))
    .description('rehearse outages in a lab of your AISBF files: which routes survive a provider, a node, Redis, MySQL')
    .addOption(configOption({ Option }).makeOptionMandatory())
    .option('--cluster <file>', 'your routes and specs (default: aisbf-check.yaml; without one, every route of the files)')
    .addOption(new Option('--engine <engine>', 'local processes or containers').choices(['native', 'docker', 'auto']).default('auto'))
    .addOption(new Option('--node-kind <kind>', 'fake or released nodes').choices(['fake', 'real']).default('fake'))
    .option('--release <version>', 'release of AISBF that the nodes are, or behave like (default: that of the cluster file)')
    .addOption(pythonOption({ Option }))
    .option('--repair', 'nodes of a release that cannot open MySQL: repair that in memory')
    .option('--script <file>', 'rules for what the fake providers return')
    .option('--only <parts>', 'some of provider, provider-429, provider-hang, node, redis, mysql, symptoms', list)
    .option('--tag <tags>', 'only the specs with one of these tags, and all routes', list)
    .option('--assume <providers>', 'accept the stubs for these providers, so that their routes have results', list)
    .option(
      '--hang <duration>',
      'how long a node may wait for a hanging provider (default: 3s, or a little longer than the time-out of its type)',
      parseDuration,
    )
    .option('--out <dir>', 'folder for drill.json, drill.xml (JUnit) and drill.md', 'reports')
    .option('--json', 'print one JSON document on stdout instead of the text')
    .action(async (_file: unknown, options: DrillCommandOptions) => {
      const { drill } = await import('./drill-run.js');
      process.exitCode = await drill(options, io);
    });
}
