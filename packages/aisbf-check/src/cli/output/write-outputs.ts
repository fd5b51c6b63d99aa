import { appendFile } from 'node:fs/promises';
import { dirname, relative, resolve } from 'node:path';
import { runnable } from '../../model/runnable.js';
import { makeFolder } from '../../record/make-folder.js';
import { messageOf } from '../../record/record-error.js';
import type { Assessment } from '../../report/assessment.js';
import type { ReportContext } from '../../report/reporter.js';
import { OutputError } from '../process/exit-codes.js';
import { type Io, reportStyle } from '../process/io.js';
import { checkAllureFolder } from './allure-folder.js';
import { fileOf, type Outputs } from './outputs.js';
import { replaceFile } from './replace-file.js';
import { shortPath } from './short-path.js';
import { checkWritable } from './writable.js';

/** This variable holds the path of GitHub's job summary. Other commands write to that file too, so reports are appended to it. */
const JOB_SUMMARY_VARIABLE = 'GITHUB_STEP_SUMMARY';

/** In GitHub Actions, returns the working directory relative to the repository root. Elsewhere, returns undefined. */
const folderInRepository = ({ cwd, env }: Io): string | undefined =>
  env['GITHUB_WORKSPACE'] ? relative(env['GITHUB_WORKSPACE'], cwd).replaceAll('\\', '/') : undefined;

/**
 * Checks that every output file and folder is writable. Call it before any probe is sent, so that a run is not wasted.
 * @throws {OutputError}
 */
export async function checkOutputs({ reports, allure }: Outputs): Promise<void> {
  for (const output of reports) checkWritable(output.reporter.title, output.option, fileOf(output));
  if (allure !== undefined) await checkAllureFolder(allure);
}

/**
 * Writes the reports whose destination is a file, and creates their folders.
 * @throws {OutputError}
 */
export async function writeFiles(
  { reports }: Outputs,
  assessment: Assessment,
  context: Pick<ReportContext, 'all' | 'sections'>,
  io: Io,
): Promise<void> {
  const { cwd, env } = io;
  const jobSummaryFile = env[JOB_SUMMARY_VARIABLE] ? resolve(cwd, env[JOB_SUMMARY_VARIABLE]) : undefined;
  for (const output of reports) {
    const file = fileOf(output);
    if (file === undefined) continue;
    const { reporter, option } = output;
    // `runnable` adds `npx` to the commands in the report if the user needs it.
    const text = runnable(await reporter.render(assessment, { color: false, folderInRepository: folderInRepository(io), ...context }));
    try {
      makeFolder(dirname(file));
      const write = file === jobSummaryFile ? appendFile : replaceFile;
      await write(file, text);
    } catch (cause) {
      const why = messageOf(cause);
      throw new OutputError(`Failed to write the ${reporter.title} ${file}: ${why}. Please name a file that can be written (${option}).`, {
        cause,
      });
    }
  }
}

/** Prints the reports that go to stderr and stdout. With `all`, they list every failed test case separately. */
export async function printReports({ reports }: Outputs, assessment: Assessment, all: boolean, io: Io): Promise<void> {
  const context = { all, folderInRepository: folderInRepository(io) };
  for (const { reporter, to } of reports) {
    if (to === 'stderr') io.stderr.write(await reporter.render(assessment, { color: false, ...context }));
    if (to === 'stdout') io.stdout.write(await reporter.render(assessment, { ...reportStyle(io), ...context }));
  }
}

/** Sends the reports that go to a service, such as an OTLP collector. The outcome is printed on stderr, and never fails the run. */
export async function sendReports({ reports }: Outputs, assessment: Assessment, io: Io): Promise<void> {
  for (const { reporter, to } of reports) {
    if (to !== 'service' || reporter.send === undefined) continue;
    const outcomeMessage = await reporter.send(assessment).catch(messageOf);
    io.stderr.write(`${outcomeMessage}\n`);
  }
}

/** Lists the written files, as in `JUnit report in reports/junit.xml, Allure results in allure`. Empty if there are none. */
export function describeWrittenFiles({ reports, allure }: Outputs, cwd: string): string {
  const files = reports.flatMap((output) => {
    const file = fileOf(output);
    return file === undefined ? [] : [`${output.reporter.title} in ${shortPath(file, cwd)}`];
  });
  return [...files, ...(allure === undefined ? [] : [`Allure results in ${shortPath(allure, cwd)}`])].join(', ');
}
