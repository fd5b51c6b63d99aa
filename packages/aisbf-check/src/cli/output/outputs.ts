import { devNull } from 'node:os';
import { resolve } from 'node:path';
import { loadReporter, type ReportFormat } from '../../report/registry.js';
import type { Destination, Reporter } from '../../report/reporter.js';
import { type ReportOptions, type ReportRequest, requestedReports } from '../options/report-options.js';
import { UsageError } from '../process/exit-codes.js';
import type { Io } from '../process/io.js';
import { isAddress, shownAddress } from './report-address.js';

/** Allure builds one report from each folder in `reports/allure-results`. */
const ALLURE_FOLDER = 'reports/allure-results/gate';

/** One report and its destination. A file is given by its absolute path. */
export interface Output {
  readonly reporter: Reporter;
  readonly to: Destination;
  /** The option that error messages suggest for choosing another file, such as `--junit FILE`. */
  readonly option: string;
}

/** Everything that a command writes about a run. At most one report goes to stdout. */
export interface Outputs {
  readonly reports: readonly Output[];
  /** The absolute path of the folder for Allure results. */
  readonly allure?: string;
}

/** Returns the file that a report is written to, or undefined for any other destination. */
export const fileOf = ({ to }: Output): string | undefined => (typeof to === 'object' && 'file' in to ? to.file : undefined);

/** Returns the URL that a report is sent to, or undefined for any other destination. */
export const urlOf = ({ to }: Output): string | undefined => (typeof to === 'object' && 'url' in to ? to.url : undefined);

/** Returns true if stdout carries JSON, so that a program probably reads it. */
export const printsJson = ({ reports }: Outputs): boolean => reports.some(({ reporter, to }) => reporter.id === 'json' && to === 'stdout');

/** In GitHub Actions, where GITHUB_ACTIONS is `true`, the findings are shown as annotations of the job. */
export const annotationsIn = (env: Io['env']): readonly ReportFormat[] => (env['GITHUB_ACTIONS'] === 'true' ? ['github'] : []);

const destinationOf = (target: string): Destination => (target === '-' ? 'stdout' : isAddress(target) ? { url: target } : { file: target });

async function outputOf(format: ReportFormat, { target, option }: Omit<ReportRequest, 'format'>, cwd: string): Promise<Output> {
  const reporter = await loadReporter(format);
  const to = target === undefined ? reporter.writesTo : destinationOf(target);
  return { reporter, option, to: typeof to === 'object' && 'file' in to ? { file: resolve(cwd, to.file) } : to };
}

const conflictError = (what: string, where: string, option: string): UsageError =>
  new UsageError(
    `Failed to write ${what} to ${where}: only one report can go there. Please name another destination for the other (${option}).`,
  );

function assertDistinctDestinations(outputs: readonly Output[]): void {
  const taken = new Map<string, Output>();
  for (const output of outputs) {
    // Several reports may share stderr, which no program parses. Reports to services each have their own endpoint.
    if (output.to === 'stderr' || output.to === 'service') continue;
    const destination = fileOf(output) ?? urlOf(output) ?? String(output.to);
    const other = taken.get(destination);
    if (other !== undefined && destination !== devNull) {
      const what = `the ${other.reporter.title} and the ${output.reporter.title}`;
      const where = destination === 'stdout' ? 'standard output' : isAddress(destination) ? shownAddress(destination) : destination;
      throw conflictError(what, where, `--report ${output.reporter.id}=FILE`);
    }
    taken.set(destination, output);
  }
}

function allureFolder(requests: readonly ReportRequest[], cwd: string): string | undefined {
  const [first, second] = requests.filter(({ format }) => format === 'allure');
  if (second !== undefined) throw conflictError('Allure results', 'two folders', second.option);
  return first === undefined ? undefined : resolve(cwd, first.target ?? ALLURE_FOLDER);
}

/**
 * Decides which reports a command writes, and where. An option overrides the destination of a default format, and a report that is
 * requested on stdout replaces the default one there.
 * @param defaultFormats the formats that the command writes without any option
 * @throws {UsageError} if two reports have the same destination
 */
export async function outputsOf(options: ReportOptions, defaultFormats: readonly ReportFormat[], cwd: string): Promise<Outputs> {
  const requests = requestedReports(options);
  const allure = allureFolder(requests, cwd);
  const requested = await Promise.all(
    requests.flatMap(({ format, ...request }) => (format === 'allure' ? [] : [outputOf(format, request, cwd)])),
  );
  const remainingFormats = defaultFormats.filter((format) => !requested.some(({ reporter }) => reporter.id === format));
  const defaults = await Promise.all(remainingFormats.map((format) => outputOf(format, { option: `--report ${format}=FILE` }, cwd)));
  const isStdoutTaken = requested.some(({ to }) => to === 'stdout');
  const reports = [...requested, ...defaults.filter(({ to }) => to !== 'stdout' || !isStdoutTaken)];
  assertDistinctDestinations(reports);
  return allure === undefined ? { reports } : { reports, allure };
}
