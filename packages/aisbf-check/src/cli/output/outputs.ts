import { devNull } from 'node:os';
import { resolve } from 'node:path';
import { loadReporter, type ReportFormat } from '../../report/registry.js';
import type { Destination, Reporter } from '../../report/reporter.js';
import { type ReportOptions, type ReportRequest, requestedReports } from '../options/report-options.js';
import { UsageError } from '../process/exit-codes.js';
import type { Io } from '../process/io.js';
import { isAddress, shownAddress } from './report-address.js';

/** Allure makes a page of each folder in `reports/allure-results`. */
const ALLURE_FOLDER = 'reports/allure-results/gate';

/** One report, and where it goes; a file by its absolute path. */
export interface Output {
  readonly reporter: Reporter;
  readonly to: Destination;
  /** How to ask for another file, for messages. */
  readonly option: string;
}

/** Everything that a command writes about a run. At most one report goes to stdout. */
export interface Outputs {
  readonly reports: readonly Output[];
  /** Absolute path of the folder for Allure results, which Vitest writes. */
  readonly allure?: string;
}

/** The file that a report goes to; undefined for a stream. */
export const fileOf = ({ to }: Output): string | undefined => (typeof to === 'object' && 'file' in to ? to.file : undefined);

/** The address that a report is sent to; undefined for a stream or a file. */
export const urlOf = ({ to }: Output): string | undefined => (typeof to === 'object' && 'url' in to ? to.url : undefined);

/** Whether stdout is for a program. */
export const printsJson = ({ reports }: Outputs): boolean => reports.some(({ reporter, to }) => reporter.id === 'json' && to === 'stdout');

/** In GitHub Actions, where GITHUB_ACTIONS is `true`, the findings are shown as annotations of the job. */
export const annotationsIn = (env: Io['env']): readonly ReportFormat[] => (env['GITHUB_ACTIONS'] === 'true' ? ['github'] : []);

const destinationOf = (target: string): Destination => (target === '-' ? 'stdout' : isAddress(target) ? { url: target } : { file: target });

async function outputOf(format: ReportFormat, { target, option }: Omit<ReportRequest, 'format'>, cwd: string): Promise<Output> {
  const reporter = await loadReporter(format);
  const to = target === undefined ? reporter.writesTo : destinationOf(target);
  return { reporter, option, to: typeof to === 'object' && 'file' in to ? { file: resolve(cwd, to.file) } : to };
}

const tooMany = (what: string, where: string, option: string): UsageError =>
  new UsageError(
    `Failed to write ${what} to ${where}: only one report can go there. Please name another destination for the other (${option}).`,
  );

function demandOnePerPlace(outputs: readonly Output[]): void {
  const taken = new Map<string, Output>();
  for (const output of outputs) {
    // No program reads it: it takes several, one after the other. Each service has its own.
    if (output.to === 'stderr' || output.to === 'service') continue;
    const place = fileOf(output) ?? urlOf(output) ?? String(output.to);
    const other = taken.get(place);
    if (other !== undefined && place !== devNull) {
      const what = `the ${other.reporter.title} and the ${output.reporter.title}`;
      const where = place === 'stdout' ? 'standard output' : isAddress(place) ? shownAddress(place) : place;
      throw tooMany(what, where, `--report ${output.reporter.id}=FILE`);
    }
    taken.set(place, output);
  }
}

function allureFolder(requests: readonly ReportRequest[], cwd: string): string | undefined {
  const [first, second] = requests.filter(({ format }) => format === 'allure');
  if (second !== undefined) throw tooMany('Allure results', 'two folders', second.option);
  return first === undefined ? undefined : resolve(cwd, first.target ?? ALLURE_FOLDER);
}

/**
 * What a command line writes. A format that the command writes by itself goes where it is asked for instead, and leaves stdout to what else
 * is asked for there.
 * @param byDefault formats that the command writes by itself
 * @throws {UsageError} where two reports go to one place
 */
export async function outputsOf(options: ReportOptions, byDefault: readonly ReportFormat[], cwd: string): Promise<Outputs> {
  const requests = requestedReports(options);
  const allure = allureFolder(requests, cwd);
  const asked = await Promise.all(
    requests.flatMap(({ format, ...request }) => (format === 'allure' ? [] : [outputOf(format, request, cwd)])),
  );
  const left = byDefault.filter((format) => !asked.some(({ reporter }) => reporter.id === format));
  const own = await Promise.all(left.map((format) => outputOf(format, { option: `--report ${format}=FILE` }, cwd)));
  const isTaken = asked.some(({ to }) => to === 'stdout');
  const reports = [...asked, ...own.filter(({ to }) => to !== 'stdout' || !isTaken)];
  demandOnePerPlace(reports);
  return allure === undefined ? { reports } : { reports, allure };
}
