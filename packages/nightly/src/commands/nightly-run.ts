import { existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { type Check, type Document, type RunChecksResult, subjectOf } from 'aisbf-check';
import { type Io, type RunCommandOptions, recordPath, shortPath } from 'aisbf-check/commands';
import {
  addressesOf,
  assessmentFor,
  checksHere,
  diagnose,
  isConfigurationError,
  narrowedBy,
  notifyHere,
  scopeOf,
  select,
  startTimeLimit,
} from 'aisbf-check/runs';
import { notifyOfChanges } from '../alerts/notify-of-changes.js';
import { notifyOfGap, obstacleOfError, obstacleOfRun } from '../alerts/notify-of-gap.js';
import { requireNotifyValues } from '../alerts/require-notify-values.js';
import { addRecords } from '../history/add-records.js';
import { daysBefore } from '../history/days.js';
import { isFlaky } from '../history/flakiness.js';
import { historySection } from '../history/history-section.js';
import { CLUSTER_PAGE, htmlReportPathFor } from '../history/page-of-run.js';
import { clusterAndFilterOf } from '../history/series.js';
import { HistoryStore } from '../history/store.js';
import { pruneRecords } from '../storage/prune-records.js';
import { openBucket } from '../storage/s3-bucket.js';
import { uploadRecords } from '../storage/upload-records.js';
import { bestEffort } from './best-effort.js';
import type { NightlyOptions } from './nightly-options.js';

const historyFile = (recordFile: string): string => join(dirname(recordFile), 'history.sqlite');

/** The history lies beside the record. A run with `--record` would otherwise lose the cluster's open alerts in silence. */
function noteOtherHistory(recordFile: string, { cwd, stderr }: Io): void {
  const [used, usual] = [historyFile(recordFile), join(cwd, 'reports', 'history.sqlite')];
  const isNew = !existsSync(used);
  if (used === usual || !(isNew || existsSync(usual))) return;
  stderr.write(
    `--record ${isNew ? 'starts another' : 'uses the'} history in ${shortPath(used, cwd)}. It shares no runs or open alerts with ${shortPath(usual, cwd)}; put the record into reports/ to use that one.\n`,
  );
}

const HTML_REPORT = { format: 'html', option: '--report html=FILE' } as const;
const STDOUT_TARGET = '-';

function withHtmlReport({ report: requestedReports = [], ...options }: RunCommandOptions, defaultPath: string): RunCommandOptions {
  const isRequested = requestedReports.some(({ format }) => format === HTML_REPORT.format);
  const reports = isRequested ? requestedReports : [...requestedReports, HTML_REPORT];
  return {
    ...options,
    report: reports.map((report) => (report.format === HTML_REPORT.format ? { target: defaultPath, ...report } : report)),
  };
}

const HISTORY_DAYS = 30;

interface FinishedRun {
  readonly recordFile: string;
  readonly checks: readonly Check[];
  readonly result: RunChecksResult;
}

async function addToHistory({ recordFile, checks, result }: FinishedRun, options: RunCommandOptions, io: Io): Promise<readonly string[]> {
  using store = new HistoryStore(historyFile(recordFile));
  await addRecords(store, dirname(recordFile), await checksHere(options.cluster, io));
  const since = daysBefore(io.now(), HISTORY_DAYS);
  const { id } = store.seriesOf(clusterAndFilterOf(result.view.record, checks));
  const flaky = store.failedCases(id, since).filter(isFlaky);
  return [await historySection(store.runs(id, since), flaky, HISTORY_DAYS)];
}

async function runAndNotify({ upload, keepRecords, ...options }: NightlyOptions, io: Io): Promise<void> {
  // The bucket is opened first, so that a missing AWS SDK is reported before the run starts.
  using bucket = upload === undefined ? undefined : await openBucket(upload, 'nightly --upload', io.env);
  const { cluster, checks } = await subjectOf({ cluster: options.cluster, env: io.env });
  requireNotifyValues(cluster.notify, cluster.file);
  const selection = select(checks, cluster, options);
  const scope = scopeOf(narrowedBy(selection, options.vantage), checks);
  const clusterAndFilter = { name: cluster.name, addresses: addressesOf(cluster), scope };
  if (keepRecords !== undefined && !options.plan) {
    const pruning = { clusterName: cluster.name, checks, days: keepRecords, baseline: options.baseline };
    await bestEffort(io, () => pruneRecords(pruning, io), undefined);
  }
  // `--plan` only lists the probes, so there is no record.
  const recordFile = options.plan ? undefined : recordPath(options.record, cluster, io);
  if (recordFile !== undefined) noteOtherHistory(recordFile, io);
  const defaultReportPath = CLUSTER_PAGE;
  const htmlReportPath =
    recordFile === undefined
      ? defaultReportPath
      : await bestEffort(io, () => htmlReportPathFor(clusterAndFilter, historyFile(recordFile)), defaultReportPath);
  const runOptions = withHtmlReport(options, htmlReportPath);
  let document: Document | undefined;
  await diagnose({ ...runOptions, ...(recordFile === undefined ? {} : { record: recordFile }) }, io, async (result) => {
    document = assessmentFor('service', result).document;
    return recordFile === undefined ? [] : bestEffort(io, () => addToHistory({ recordFile, checks, result }, options, io), []);
  });
  if (document === undefined) return;
  for (const { format, target } of runOptions.report ?? []) {
    const isWrittenToFile = target !== undefined && target !== STDOUT_TARGET && !/^https?:/i.test(target);
    if (format === HTML_REPORT.format && isWrittenToFile) io.stderr.write(`page ${shortPath(resolve(io.cwd, target), io.cwd)}\n`);
  }
  if (recordFile === undefined) return;
  const latestRun = { cluster, subject: clusterAndFilter, document, failOn: options.failOn };
  const obstacle = obstacleOfRun(document);
  const notify = async () => {
    using store = new HistoryStore(historyFile(recordFile));
    const limit = startTimeLimit();
    await notifyOfChanges(latestRun, store, io, limit);
    const settings = await notifyHere(io, options.cluster);
    if (settings !== undefined) await notifyOfGap({ settings, options, obstacle }, store, io, limit);
  };
  await bestEffort(io, notify, undefined);
  if (upload === undefined || bucket === undefined) return;
  const uploadRecord = async () => {
    using store = new HistoryStore(historyFile(recordFile));
    await uploadRecords({ folder: dirname(recordFile), files: [basename(recordFile)], location: upload }, bucket, store, io);
  };
  await bestEffort(io, uploadRecord, undefined);
}

async function notifyOfMistake(error: unknown, options: NightlyOptions, io: Io): Promise<void> {
  const settings = await notifyHere(io, options.cluster);
  const recordFile = settings && recordPath(options.record, settings, io);
  if (settings === undefined || recordFile === undefined) return;
  await mkdir(dirname(recordFile), { recursive: true });
  using store = new HistoryStore(historyFile(recordFile));
  await notifyOfGap({ settings, options, obstacle: obstacleOfError(error) }, store, io);
}

export async function nightly(options: NightlyOptions, io: Io): Promise<void> {
  try {
    await runAndNotify(options, io);
  } catch (error) {
    if (isConfigurationError(error) && !options.plan) await bestEffort(io, () => notifyOfMistake(error, options, io), undefined);
    throw error;
  }
}
