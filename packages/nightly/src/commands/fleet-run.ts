import { writeFile } from 'node:fs/promises';
import { basename, join, resolve } from 'node:path';
import { checkWritable, type Io, onInterrupt, runnable, shortPath, styleOf, takesColor, UsageError } from 'aisbf-check/commands';
import { causeAndAdvice, NO_PROXY_AT_ALL, saidProxy } from 'aisbf-check/runs';
import { requireNotifyValues } from '../alerts/require-notify-values.js';
import type { ClusterOutcome } from '../fleet/cluster-outcome.js';
import { fleetDocument } from '../fleet/fleet-document.js';
import { fleetPage } from '../fleet/fleet-page.js';
import { fleetText } from '../fleet/fleet-text.js';
import { evaluateLatestRecords } from '../fleet/from-records.js';
import { type Fleet, loadFleet } from '../fleet/load-fleet.js';
import { type FleetRun, notifyOfCauses } from '../fleet/notify-of-causes.js';
import { runFleet } from '../fleet/run-fleet.js';
import { backfillAddresses } from '../history/backfill-addresses.js';
import { HistoryStore } from '../history/store.js';
import { downloadLatestRecords } from '../storage/download-records.js';
import { openBucket, type S3Bucket } from '../storage/s3-bucket.js';
import { parseS3Location } from '../storage/s3-location.js';
import { uploadRecords } from '../storage/upload-records.js';
import { bestEffort } from './best-effort.js';
import type { FleetOptions } from './fleet-options.js';

const DEFAULT_COLUMNS = 100;
const REPORTS_FOLDER = 'reports';

async function saveAndNotify(fleetRun: FleetRun, { failOn, upload }: FleetOptions, bucket: S3Bucket | undefined, io: Io): Promise<void> {
  const folder = resolve(io.cwd, REPORTS_FOLDER);
  using store = new HistoryStore(join(folder, 'history.sqlite'));
  const savedRuns = fleetRun.outcomes.flatMap(({ run }) => {
    if (run === undefined) return [];
    const recordPath = run.document.record;
    return recordPath === null ? [] : [{ file: basename(recordPath), summary: run.summary }];
  });
  // A history from an earlier version lacks the addresses that distinguish clusters with the same name.
  await backfillAddresses(store, folder);
  store.add(savedRuns);
  await notifyOfCauses(fleetRun, failOn, store, io);
  if (upload !== undefined && bucket !== undefined)
    await uploadRecords({ folder, files: savedRuns.map(({ file }) => file), location: upload }, bucket, store, io);
}

/** Records from a bucket are downloaded to this folder, so that other commands can read them later. */
const DOWNLOADS_FOLDER = join(REPORTS_FOLDER, 'from-s3');

async function localRecordsFolder(from: string, io: Io): Promise<string> {
  const location = parseS3Location(from);
  if (location === undefined) return from;
  using bucket = await openBucket(location, 'fleet --from', io.env);
  const folder = join(DOWNLOADS_FOLDER, location.bucket, location.prefix);
  try {
    await downloadLatestRecords(bucket, resolve(io.cwd, folder));
  } catch (cause) {
    throw new UsageError(`Failed to read ${from}: ${causeAndAdvice(cause, 'check the bucket and the AWS variables')}.`, {
      cause,
    });
  }
  return folder;
}

async function outcomesOf(fleet: Fleet | undefined, options: FleetOptions, io: Io): Promise<readonly ClusterOutcome[]> {
  if (options.from !== undefined)
    return evaluateLatestRecords(await localRecordsFolder(options.from, io), fleet?.members, options.failOn, io);
  if (fleet === undefined)
    throw new UsageError(
      'Failed to find the clusters: no fleet file is named. Please name one, or a folder with run records (--from FOLDER).',
    );
  using interrupt = onInterrupt(io.stderr);
  // Without `await`, the signal handlers would be disposed of before the run ends.
  return await runFleet(fleet.members, options, interrupt, io);
}

export async function fleet(file: string | undefined, options: FleetOptions, io: Io): Promise<void> {
  const reports = (options.report ?? []).map(({ format, file }) => ({ format, path: resolve(io.cwd, file) }));
  for (const { format, path } of reports) checkWritable('report', `--report ${format}=FILE`, path);
  // The bucket is opened first, so that a missing AWS SDK is reported before the clusters are run.
  using bucket = options.upload === undefined ? undefined : await openBucket(options.upload, 'fleet --upload', io.env);
  // An invalid --proxy would fail every cluster. `saidProxy` parses the option, and is called here only to throw early.
  if (options.proxy !== undefined && options.proxy !== NO_PROXY_AT_ALL) saidProxy(options.proxy, io.env);
  const loadedFleet = file === undefined ? undefined : await loadFleet(file, io);
  if (options.from === undefined) requireNotifyValues(loadedFleet?.notify, file);
  const outcomes = await outcomesOf(loadedFleet, options, io);
  const document = fleetDocument(loadedFleet?.name ?? 'fleet', outcomes);
  if (loadedFleet !== undefined && options.from === undefined)
    await bestEffort(io, () => saveAndNotify({ fleet: loadedFleet, outcomes, document }, options, bucket, io), undefined);
  const json = `${JSON.stringify(document, null, 2)}\n`;
  for (const { format, path } of reports) {
    await writeFile(path, runnable(format === 'json' ? json : await fleetPage(document)));
    io.stderr.write(`${format} report ${shortPath(path, io.cwd)}\n`);
  }
  const style = styleOf(takesColor(io.stdout, io.env));
  const text = options.json ? json : fleetText(document, style, io.stdout.columns ?? DEFAULT_COLUMNS);
  io.stdout.write(text);
  io.end(document.exitCode);
}
