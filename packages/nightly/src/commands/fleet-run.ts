import { writeFile } from 'node:fs/promises';
import { basename, join, resolve } from 'node:path';
import { checkWritable, type Io, onInterrupt, runnable, shortPath, styleOf, takesColor, UsageError } from 'aisbf-check/commands';
import { causeAndAdvice, NO_PROXY_AT_ALL, saidProxy } from 'aisbf-check/runs';
import { requireNotifyValues } from '../alerts/require-notify-values.js';
import type { ClusterOutcome } from '../fleet/cluster-outcome.js';
import { fleetDocument } from '../fleet/fleet-document.js';
import { fleetPage } from '../fleet/fleet-page.js';
import { fleetText } from '../fleet/fleet-text.js';
import { fromRecords } from '../fleet/from-records.js';
import { type Fleet, loadFleet } from '../fleet/load-fleet.js';
import { type FleetRun, notifyOfCauses } from '../fleet/notify-of-causes.js';
import { runFleet } from '../fleet/run-fleet.js';
import { learnAddresses } from '../history/learn-addresses.js';
import { HistoryStore } from '../history/store.js';
import { downloadLatest } from '../storage/download-records.js';
import { openBucket, type S3Bucket } from '../storage/s3-bucket.js';
import { s3PlaceIn } from '../storage/s3-place.js';
import { uploadRecords } from '../storage/upload-records.js';
import { beside } from './beside.js';
import type { FleetOptions } from './fleet-options.js';

const WIDTH = 100;
/** Where `recordPath` puts records, and `nightly` the history. */
const FOLDER = 'reports';

/** Adds the runs to the history beside their records, tells those under `notify` of what changed, and sends the records where they are wanted. */
async function remember(run: FleetRun, { failOn, upload }: FleetOptions, bucket: S3Bucket | undefined, io: Io): Promise<void> {
  const folder = resolve(io.cwd, FOLDER);
  using store = new HistoryStore(join(folder, 'history.sqlite'));
  const runs = run.outcomes.flatMap(({ run: one }) => {
    const record = one?.document.record ?? null;
    return one === undefined || record === null ? [] : [{ file: basename(record), summary: one.summary }];
  });
  await learnAddresses(store, folder);
  store.add(runs);
  await notifyOfCauses(run, failOn, store, io);
  if (upload !== undefined && bucket !== undefined)
    await uploadRecords({ folder, files: runs.map(({ file }) => file), place: upload }, bucket, store, io);
}

/** Where records from a bucket are kept, so that `judge` and `reproduce` can read them. */
const COPIES = join(FOLDER, 'from-s3');

/** The folder of `--from`, after what lies in a bucket was copied here. */
async function folderOf(from: string, io: Io): Promise<string> {
  const place = s3PlaceIn(from);
  if (place === undefined) return from;
  using bucket = await openBucket(place, 'fleet --from', io.env);
  const folder = join(COPIES, place.bucket, place.prefix);
  try {
    await downloadLatest(bucket, resolve(io.cwd, folder));
  } catch (cause) {
    throw new UsageError(`Failed to read ${from}: ${causeAndAdvice(cause, 'check the bucket and the AWS variables')}.`, {
      cause,
    });
  }
  return folder;
}

async function outcomesOf(fleet: Fleet | undefined, options: FleetOptions, io: Io): Promise<readonly ClusterOutcome[]> {
  if (options.from !== undefined) return fromRecords(await folderOf(options.from, io), fleet?.members, options.failOn, io);
  if (fleet === undefined)
    throw new UsageError(
      'Failed to find the clusters: no fleet file is named. Please name one, or a folder with run records (--from FOLDER).',
    );
  using interrupt = onInterrupt(io.stderr);
  // Awaited here: signals are listened to until it ends.
  return await runFleet(fleet.members, options, interrupt, io);
}

/** Runs every cluster of a fleet file, or judges their last records, and prints one table. Ends with the exit code of the worst. */
export async function fleet(file: string | undefined, options: FleetOptions, io: Io): Promise<void> {
  const reports = (options.report ?? []).map(({ format, file: path }) => ({ format, path: resolve(io.cwd, path) }));
  for (const { format, path } of reports) checkWritable('report', `--report ${format}=FILE`, path);
  // Before any probe: a package may be missing.
  using bucket = options.upload === undefined ? undefined : await openBucket(options.upload, 'fleet --upload', io.env);
  // A mistake in it is one for all clusters.
  if (options.proxy !== undefined && options.proxy !== NO_PROXY_AT_ALL) saidProxy(options.proxy, io.env);
  const known = file === undefined ? undefined : await loadFleet(file, io);
  if (options.from === undefined) requireNotifyValues(known?.notify, file);
  const outcomes = await outcomesOf(known, options, io);
  const document = fleetDocument(known?.name ?? 'fleet', outcomes);
  if (known !== undefined && options.from === undefined)
    await beside(io, () => remember({ fleet: known, outcomes, document }, options, bucket, io), undefined);
  const json = `${JSON.stringify(document, null, 2)}\n`;
  for (const { format, path } of reports) {
    await writeFile(path, runnable(format === 'json' ? json : await fleetPage(document)));
    io.stderr.write(`${format} report ${shortPath(path, io.cwd)}\n`);
  }
  const text = options.json ? json : fleetText(document, styleOf(takesColor(io.stdout, io.env)), io.stdout.columns ?? WIDTH);
  io.stdout.write(text);
  io.end(document.exitCode);
}
