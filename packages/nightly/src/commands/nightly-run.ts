import { basename, dirname, join, resolve } from 'node:path';
import { type Check, type Finding, type RunChecksResult, subjectOf } from 'aisbf-check';
import { type Io, type RunCommandOptions, recordPath, shortPath } from 'aisbf-check/commands';
import { addressesOf, checksHere, diagnose, narrowedBy, scopeOf, select } from 'aisbf-check/runs';
import { notifyOfChanges } from '../alerts/notify-of-changes.js';
import { requireNotifyValues } from '../alerts/require-notify-values.js';
import { addRecords } from '../history/add-records.js';
import { daysBefore } from '../history/days.js';
import { isFlaky } from '../history/flakiness.js';
import { historySection } from '../history/history-section.js';
import { CLUSTER_PAGE, htmlReportPathFor } from '../history/page-of-run.js';
import { clusterAndFilterOf } from '../history/series.js';
import { HistoryStore } from '../history/store.js';
import { openBucket } from '../storage/s3-bucket.js';
import { uploadRecords } from '../storage/upload-records.js';
import { bestEffort } from './best-effort.js';
import type { NightlyOptions } from './nightly-options.js';

// Implements the `nightly` command. Each run is saved in a file, its "record". The history database lies beside the records and groups runs
// into series: the runs of one cluster with the same filter.

const historyFile = (record: string): string => join(dirname(record), 'history.sqlite');

const HTML_REPORT = { format: 'html', option: '--report html=FILE' } as const;
/** As the target of a report, this means stdout. */
const STDOUT_TARGET = '-';

/** Adds an HTML report to the options of `diagnose` unless one was requested. `target` is its default path. */
function withHtmlReport({ report = [], ...options }: RunCommandOptions, target: string): RunCommandOptions {
  const isRequested = report.some(({ format }) => format === HTML_REPORT.format);
  const reports = isRequested ? report : [...report, HTML_REPORT];
  return { ...options, report: reports.map((one) => (one.format === HTML_REPORT.format ? { target, ...one } : one)) };
}

/** The report shows the history of this many days. */
const HISTORY_DAYS = 30;

/** A finished run and the path of its record. */
interface FinishedRun {
  readonly record: string;
  readonly checks: readonly Check[];
  readonly result: RunChecksResult;
}

/** Adds a run to the history next to its record. @returns the history as a section of the HTML report */
async function addToHistory({ record, checks, result }: FinishedRun, options: RunCommandOptions, io: Io): Promise<readonly string[]> {
  using store = new HistoryStore(historyFile(record));
  // `checksHere` loads the built-in checks and the custom ones beside the cluster file.
  await addRecords(store, dirname(record), await checksHere(options.cluster, io));
  const since = daysBefore(io.now(), HISTORY_DAYS);
  const { id } = store.seriesOf(clusterAndFilterOf(result.view.record, checks));
  const flaky = store.failedCases(id, since).filter(isFlaky);
  return [await historySection(store.runs(id, since), flaky, HISTORY_DAYS)];
}

/** Diagnoses a cluster, adds the run to the history, sends alerts and uploads the record. Exits with the code of `diagnose`. */
export async function nightly({ upload, ...options }: NightlyOptions, io: Io): Promise<void> {
  // The bucket is opened before any probe, because the AWS SDK may not be installed.
  using bucket = upload === undefined ? undefined : await openBucket(upload, 'nightly --upload', io.env);
  // `subjectOf` loads the cluster file and its checks.
  const { cluster, checks } = await subjectOf({ cluster: options.cluster, env: io.env });
  requireNotifyValues(cluster.notify, cluster.file);
  const selection = select(checks, cluster, options);
  // The scope is the run's filter as text, such as `--node aisbf-3`. The vantage (where the run is made from) is part of it.
  const scope = scopeOf(narrowedBy(selection, options.vantage), checks);
  const subject = { name: cluster.name, addresses: addressesOf(cluster), scope };
  // `--plan` only lists the probes, so there is no record.
  const record = options.plan ? undefined : recordPath(options.record, cluster, io);
  const htmlReportPath =
    record === undefined ? CLUSTER_PAGE : await bestEffort(io, () => htmlReportPathFor(subject, historyFile(record)), CLUSTER_PAGE);
  const runOptions = withHtmlReport(options, htmlReportPath);
  let found: readonly Finding[] | undefined;
  // The callback receives the finished run, and returns extra sections for the HTML report.
  await diagnose({ ...runOptions, ...(record === undefined ? {} : { record }) }, io, async (result) => {
    found = result.document.findings;
    return record === undefined ? [] : bestEffort(io, () => addToHistory({ record, checks, result }, options, io), []);
  });
  if (found === undefined) return;
  for (const { format, target } of runOptions.report ?? []) {
    const isWrittenToFile = target !== undefined && target !== STDOUT_TARGET;
    if (format === HTML_REPORT.format && isWrittenToFile) io.stderr.write(`page ${shortPath(resolve(io.cwd, target), io.cwd)}\n`);
  }
  if (record === undefined) return;
  const result = { cluster, subject, found, failOn: options.failOn };
  const notify = async () => {
    using store = new HistoryStore(historyFile(record));
    await notifyOfChanges(result, store, io);
  };
  await bestEffort(io, notify, undefined);
  if (upload === undefined || bucket === undefined) return;
  const uploadRecord = async () => {
    using store = new HistoryStore(historyFile(record));
    await uploadRecords({ folder: dirname(record), files: [basename(record)], location: upload }, bucket, store, io);
  };
  await bestEffort(io, uploadRecord, undefined);
}
