import { allowances, type CommandKit, list, parseDuration, proxyOption } from 'aisbf-check/commands';
import type { Command } from 'commander';
import { daysParser } from './days-option.js';
import { FLEET_REPORT_FORMATS, type FleetOptions, type FleetReport } from './fleet-options.js';
import { uploadOption } from './upload-option.js';

/** The default number of clusters that run at once. Runs mostly wait for responses, but evaluating them is CPU-bound. */
const DEFAULT_JOBS = 4;
/** A cluster that is tested once a week still has a result. */
const DEFAULT_MAX_AGE_DAYS = 8;

export function fleetCommand({ Command, InvalidArgumentError, Option, io }: CommandKit): Command {
  const parseJobs = (text: string): number => {
    const jobs = Number(text);
    if (!Number.isInteger(jobs) || jobs < 1) throw new InvalidArgumentError('enter a number of clusters, such as 4.');
    return jobs;
  };
  // The option may be repeated, so the result includes the earlier reports.
  const parseReports = (text: string, earlierReports: readonly FleetReport[] = []): readonly FleetReport[] => [
    ...earlierReports,
    ...list(text).map((item): FleetReport => {
      const [name, file] = item.split('=');
      const format = FLEET_REPORT_FORMATS.find((one) => one === name);
      if (format === undefined)
        throw new InvalidArgumentError(`There is no format '${name}'; choose from ${FLEET_REPORT_FORMATS.join(', ')}.`);
      return { format, file };
    }),
  ];
  return new Command('fleet')
    .description('diagnose many clusters: one table, with clusters grouped by cause')
    .argument('[file]', 'fleet file: the clusters and their labels (default with --from: every cluster that has a record there)')
    .option('--jobs <n>', 'clusters that run at once', parseJobs, DEFAULT_JOBS)
    .addOption(proxyOption())
    .option('--allow <effects>', 'permitted side effects: spends, mutates, harm; where the fleet file does not say otherwise', allowances)
    .option('--check <ids>', 'only these checks', list)
    .option('--skip <ids>', 'all checks except these', list)
    .option('--timeout <duration>', 'end the run of a cluster after 90s, 5m, 1h (default: by its plan, at least 5m)', parseDuration)
    .option('--from <folder>', 'send no probe: judge the latest run record of each cluster in this folder, or in s3://BUCKET/PREFIX')
    .option(
      '--max-age <days>',
      'with --from: a cluster whose record is older has no result',
      daysParser({ InvalidArgumentError }),
      DEFAULT_MAX_AGE_DAYS,
    )
    .addOption(
      new Option('--fail-on <severity>', 'lowest severity that makes the command exit 1').choices(['error', 'warning']).default('error'),
    )
    .option('--json', 'print one JSON document on stdout instead of the table')
    .option('--report <formats>', 'files to write beside the table: html, json, or html=FILE,json=FILE', parseReports)
    .addOption(uploadOption({ Option, InvalidArgumentError }))
    .action(async (file: string | undefined, options: FleetOptions) => {
      const { fleet } = await import('./fleet-run.js');
      await fleet(file, options, io);
    });
}
