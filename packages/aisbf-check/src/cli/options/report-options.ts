import { type Command, InvalidArgumentError, Option } from 'commander';
import { didYouMean } from '../../model/did-you-mean.js';
import { type ReportFormat, reportFormats } from '../../report/registry.js';
import { isUrlDestination } from '../output/report-address.js';

export type OutputFormat = ReportFormat | 'allure';

export const outputFormats: readonly OutputFormat[] = [...reportFormats, 'allure'];

export interface ReportRequest {
  readonly format: OutputFormat;
  /** A file, folder or URL, or `-` for stdout. If undefined, the default destination of the format is used. */
  readonly target?: string;
  /** The option that error messages suggest for choosing another file, such as `--junit FILE`. */
  readonly option: string;
}

export interface ReportOptions {
  readonly report?: readonly ReportRequest[];
  readonly json?: true;
  readonly output?: 'short' | 'full';
  readonly junit?: string;
  readonly summary?: string;
  readonly allure?: string;
  readonly timing?: true;
  readonly all?: true;
  readonly failOn: 'error' | 'warning';
  readonly baseline?: string;
}

function parseReportRequest(word: string): ReportRequest {
  const [name = '', ...targetParts] = word.split('=');
  const format = outputFormats.find((known) => known === name);
  if (format === undefined)
    throw new InvalidArgumentError(
      `There is no format '${name}'${didYouMean(name, outputFormats)}; choose from ${outputFormats.join(', ')}.`,
    );
  const target = targetParts.join('=');
  if (target === '' && word.includes('=')) throw new InvalidArgumentError(`'${word}' names no file.`);
  if (isUrlDestination(target) && !URL.canParse(target)) throw new InvalidArgumentError(`'${target}' is not a valid address.`);
  if (isUrlDestination(target) && format === 'otlp')
    throw new InvalidArgumentError('OTEL_EXPORTER_OTLP_ENDPOINT names the address of a collector; --report otlp sends to it.');
  const option = `--report ${format}=${format === 'allure' ? 'DIR' : 'FILE'}`;
  return target === '' ? { format, option } : { format, target, option };
}

const parseReportList = (value: string, earlierRequests: readonly ReportRequest[] = []): readonly ReportRequest[] => [
  ...earlierRequests,
  ...value
    .split(',')
    .filter((word) => word !== '')
    .map(parseReportRequest),
];

const STDOUT = '-';

const requestIfGiven = (format: OutputFormat, target: string | undefined, option: string): readonly ReportRequest[] =>
  target === undefined ? [] : [{ format, target, option }];

export function requestedReports({ report = [], json, output, junit, summary, allure, timing }: ReportOptions): readonly ReportRequest[] {
  return [
    ...requestIfGiven('json', json ? STDOUT : undefined, '--report json=FILE'),
    ...requestIfGiven(output === 'short' ? 'short' : 'text', output ? STDOUT : undefined, '--report text=FILE'),
    ...requestIfGiven('junit', junit, '--junit FILE'),
    ...requestIfGiven('markdown', summary, '--summary FILE'),
    ...requestIfGiven('allure', allure, '--allure DIR'),
    ...(timing === undefined ? [] : [{ format: 'timing', option: '--report timing=FILE' } as const]),
    ...report,
  ];
}

export function withReportOptions(command: Command): Command {
  return command
    .option(
      '--report <formats>',
      `reports to write, each FORMAT or FORMAT=FILE (- is stdout, http://... is sent to by PUT): ${outputFormats.join(', ')}; separated by commas`,
      parseReportList,
    )
    .option('--json', 'print one JSON document on stdout instead of the report (--report json=-)')
    .addOption(new Option('-o, --output <form>', 'short: at most 12 lines, for a ticket (--report short=-)').choices(['short', 'full']))
    .option('--timing', 'also show where the time went: totals and the critical path (--report timing)')
    .option('--all', 'the long report: every check, why any was skipped, every failed test with its command')
    .option('--summary <file>', 'write the report as Markdown too, the cause first (--report markdown=FILE)')
    .option(
      '--baseline <record>',
      'fail only for findings that this earlier run does not have; last-green: the newest run with exit code 0',
    )
    .addOption(
      new Option('--fail-on <severity>', 'lowest severity that makes the command exit 1').choices(['error', 'warning']).default('error'),
    );
}
