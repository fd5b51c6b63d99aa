import { appendFile } from 'node:fs/promises';
import { dirname, relative, resolve } from 'node:path';
import { messageOf } from '../../model/message-of.js';
import { withForwardSlashes } from '../../model/paths.js';
import { runnable } from '../../model/runnable.js';
import { keepOutOfGit } from '../../record/keep-out-of-git.js';
import { makeFolder } from '../../record/make-folder.js';
import type { Assessment } from '../../report/assessment.js';
import type { ReportAdditions, ReportContext } from '../../report/reporter.js';
import { OutputError } from '../../run/exit-codes.js';
import { type Io, reportStyle } from '../process/io.js';
import { checkAllureFolder } from './allure-folder.js';
import { freeReportPath } from './free-report-path.js';
import { assessmentForGithub } from './job-summary.js';
import { fileOf, type Output, type Outputs } from './outputs.js';
import { replaceFile } from './replace-file.js';
import { shortPath } from './short-path.js';
import { checkWritable } from './writable.js';

/** Other commands write to the job summary too, so reports are appended to it. */
const JOB_SUMMARY_VARIABLE = 'GITHUB_STEP_SUMMARY';

const folderInRepository = ({ cwd, env }: Io): string | undefined =>
  env['GITHUB_WORKSPACE'] ? withForwardSlashes(relative(env['GITHUB_WORKSPACE'], cwd)) : undefined;

/**
 * Call it before any probe is sent, so that a run is not wasted.
 * @throws {OutputError}
 */
export async function checkOutputs({ reports, allure }: Outputs): Promise<void> {
  for (const output of reports) checkWritable(output.reporter.title, output.option, fileOf(output));
  if (allure !== undefined) await checkAllureFolder(allure);
}

export type OnReportLost = (error: unknown, path: string) => void;

export const throwError: OnReportLost = (error) => {
  throw error;
};

const isJobSummary = (file: string | undefined, { cwd, env }: Io): boolean =>
  env[JOB_SUMMARY_VARIABLE] ? file === resolve(cwd, env[JOB_SUMMARY_VARIABLE]) : false;

async function assessmentIn(output: Output, assessment: Assessment, io: Io): Promise<Assessment> {
  const isForGithub = output.reporter.id === 'github' || isJobSummary(fileOf(output), io);
  return isForGithub ? assessmentForGithub(assessment) : assessment;
}

/** @returns the path that the report got */
export async function writeReport(
  { reporter, option, signature }: Output,
  wantedFile: string,
  text: string,
  io: Io,
  onFailure: OnReportLost,
): Promise<string> {
  const file = signature === undefined ? wantedFile : freeReportPath(wantedFile, signature, io);
  try {
    makeFolder(dirname(file));
    keepOutOfGit(file, io.cwd);
    const write = isJobSummary(file, io) ? appendFile : replaceFile;
    await write(file, runnable(text));
  } catch (cause) {
    const why = messageOf(cause);
    const message = `Failed to write the ${reporter.title} ${withForwardSlashes(file)}: ${why}. Please name a file that can be written (${option}).`;
    onFailure(new OutputError(message, { cause }), file);
  }
  return file;
}

/** @returns the outputs, with the paths that the reports got */
export async function writeFiles(
  outputs: Outputs,
  assessment: Assessment,
  context: Pick<ReportContext, 'all'> & ReportAdditions,
  io: Io,
  onFailure = throwError,
): Promise<Outputs> {
  const fullContext = { color: false, folderInRepository: folderInRepository(io), ...context };
  const reports = [...outputs.reports];
  for (const [index, output] of reports.entries()) {
    const file = fileOf(output);
    if (file === undefined) continue;
    const text = await output.reporter.render(await assessmentIn(output, assessment, io), fullContext);
    reports[index] = { ...output, to: { file: await writeReport(output, file, text, io, onFailure) } };
  }
  return { ...outputs, reports };
}

export async function printReports(
  { reports }: Outputs,
  assessment: Assessment,
  all: boolean,
  io: Io,
  additions: Pick<ReportAdditions, 'openFindings'> = {},
): Promise<void> {
  const context = { all, folderInRepository: folderInRepository(io), ...additions };
  for (const output of reports) {
    const { reporter, to } = output;
    if (to !== 'stderr' && to !== 'stdout') continue;
    const style = to === 'stdout' ? reportStyle(io) : { color: false };
    io[to].write(await reporter.render(await assessmentIn(output, assessment, io), { ...style, ...context }));
  }
}

/** The outcome is printed on stderr, and never fails the run. */
export async function sendReports({ reports }: Outputs, assessment: Assessment, io: Io): Promise<void> {
  for (const { reporter, to } of reports) {
    if (to !== 'service' || reporter.send === undefined) continue;
    const { assessmentFor } = await import('../../privacy/assessment-for.js');
    const outcomeMessage = await reporter.send(assessmentFor(to, assessment)).catch(messageOf);
    io.stderr.write(`${outcomeMessage}\n`);
  }
}

export function describeWrittenFiles({ reports, allure }: Outputs, cwd: string): string {
  const files = reports.flatMap((output) => {
    const file = fileOf(output);
    return file === undefined ? [] : [`${output.reporter.title} in ${shortPath(file, cwd)}`];
  });
  return [...files, ...(allure === undefined ? [] : [`Allure results in ${shortPath(allure, cwd)}`])].join(', ');
}
