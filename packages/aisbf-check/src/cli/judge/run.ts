import type { RunRecord } from '../../record/events.js';
import { assess } from '../../run/assess.js';
import { readBaseline } from '../../run/stored/baseline.js';
import { readNamedRecord } from '../../run/stored/named-record.js';
import { withChanges } from '../changes/with-changes.js';
import { checksHere } from '../inputs/local-checks.js';
import type { ReportOptions } from '../options/report-options.js';
import { outputsOf } from '../output/outputs.js';
import { putReports } from '../output/put-reports.js';
import { checkOutputs, printReports, sendReports, writeFiles } from '../output/write-outputs.js';
import type { Io } from '../process/io.js';

export interface JudgeOptions extends ReportOptions {
  readonly cluster?: string;
}

/** A waiver counts only if it is valid today. */
export async function runJudge(path: string, options: JudgeOptions, io: Io): Promise<void> {
  await judgeAndReport(await readNamedRecord(path, io.cwd), path, options, io);
}

export async function judgeAndReport(record: RunRecord, path: string | undefined, options: JudgeOptions, io: Io): Promise<void> {
  const defaultFormats = ['text'] as const;
  const outputs = await outputsOf(options, defaultFormats, io.cwd);
  await checkOutputs(outputs);
  const checks = await checksHere(options.cluster, io);
  const missing = record.started.checks.filter(({ id }) => !checks.some((check) => check.id === id)).map(({ id }) => id);
  if (missing.length > 0) {
    const missingIds = missing.join(', ');
    io.stderr.write(
      `The run had checks that are not here, so they cannot be judged: ${missingIds}. Are they in checks/ beside another --cluster FILE?\n`,
    );
  }
  const currentRun = { cluster: record.started.cluster, checks, allChecks: checks, narrowedTo: record.started };
  const baseline = await readBaseline(options.baseline, currentRun, io.cwd);
  const run = assess(record, checks, { now: io.now(), recordPath: path, failOn: options.failOn, baseline });
  const assessment = run.document.findings.length === 0 ? run : await withChanges(run, checks, io);
  const all = options.all ?? false; // `--all` selects the long form of the reports.
  await writeFiles(outputs, assessment, { all }, io);
  if (outputs.allure !== undefined) {
    const { writeAllureResults } = await import('../output/allure-results.js');
    await writeAllureResults(outputs.allure, assessment, checks, io.cwd);
  }
  await printReports(outputs, assessment, all, io);
  await putReports(outputs, assessment, { all }, io);
  await sendReports(outputs, assessment, io);
  io.end(assessment.document.exitCode);
}
