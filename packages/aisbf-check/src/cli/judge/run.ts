import type { RunRecord } from '../../record/events.js';
import { assess } from '../../run/assess.js';
import { withChanges } from '../changes/with-changes.js';
import { readBaseline } from '../inputs/baseline.js';
import { checksHere } from '../inputs/local-checks.js';
import { readNamedRecord } from '../inputs/named-record.js';
import type { ReportOptions } from '../options/report-options.js';
import { outputsOf } from '../output/outputs.js';
import { putReports } from '../output/put-reports.js';
import { checkOutputs, printReports, sendReports, writeFiles } from '../output/write-outputs.js';
import type { Io } from '../process/io.js';

/** Options of `judge`. */
export interface JudgeOptions extends ReportOptions {
  readonly cluster?: string;
}

/** Runs `judge`, which evaluates a stored run again with the current checks. A waiver (a tolerated finding) counts only if it is valid today. */
export async function runJudge(path: string, options: JudgeOptions, io: Io): Promise<void> {
  await judgeAndReport(await readNamedRecord(path, io.cwd), path, options, io);
}

/**
 * Evaluates a run record that is already in memory, and writes all its reports.
 * @param path the file of the record, or undefined if it is not saved
 */
export async function judgeAndReport(record: RunRecord, path: string | undefined, options: JudgeOptions, io: Io): Promise<void> {
  const defaultFormats = ['text'] as const;
  const outputs = await outputsOf(options, defaultFormats, io.cwd);
  await checkOutputs(outputs);
  // These are the built-in checks, and the custom checks beside the cluster file.
  const checks = await checksHere(options.cluster, io);
  const missing = record.started.checks.filter(({ id }) => !checks.some((check) => check.id === id)).map(({ id }) => id);
  if (missing.length > 0) {
    const missingIds = missing.join(', ');
    io.stderr.write(
      `The run had checks that are not here, so they cannot be judged: ${missingIds}. Are they in checks/ beside another --cluster FILE?\n`,
    );
  }
  // `known` lists all available checks. `narrowedTo` holds the options that limited the run, such as `--node`.
  const currentRun = { cluster: record.started.cluster, checks, known: checks, narrowedTo: record.started };
  const baseline = await readBaseline(options.baseline, currentRun, io);
  const run = assess(record, checks, { now: io.now(), recordPath: path, failOn: options.failOn, baseline });
  // `withChanges` adds to each finding what has changed since the last successful run.
  const assessment = run.document.findings.length === 0 ? run : await withChanges(run, checks, io);
  const all = options.all ?? false; // `--all` selects the long form of the reports.
  await writeFiles(outputs, assessment, { all }, io);
  if (outputs.allure !== undefined) {
    const { writeAllureResults } = await import('../output/allure-results.js');
    await writeAllureResults(outputs.allure, assessment, checks);
  }
  await printReports(outputs, assessment, all, io);
  // `putReports` uploads to the URLs that `--report` names, and `sendReports` delivers to services such as an OTLP collector.
  await putReports(outputs, assessment, { all }, io);
  await sendReports(outputs, assessment, io);
  io.end(assessment.document.exitCode);
}
