import { existsSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { type Io, plural, terminalText, UsageError } from 'aisbf-check/commands';
import { daysBefore } from '../history/days.js';
import { historyOf } from '../history/history.js';
import { historyText } from '../history/history-text.js';
import { chooseDefaultSeries } from '../history/main-series.js';
import { newRecordsIn } from '../history/new-records.js';
import { HISTORY_FILE, openHistory } from '../history/open-history.js';
import type { HistoryStore } from '../history/store.js';

export interface HistoryOptions {
  readonly clusterName?: string;
  /** Only the runs of this many days are shown. */
  readonly since: number;
  /** Runs that are older than this many days are removed from the history. */
  readonly keep?: number;
  readonly json?: true;
}

async function addNewRecords(store: HistoryStore, folder: string, io: Io): Promise<number> {
  if ((await newRecordsIn(folder, store)).length === 0) return 0;
  // These modules are slow to load, so they are imported only if there are new records.
  const [{ addRecords }, { checksHere }] = await Promise.all([import('../history/add-records.js'), import('aisbf-check/runs')]);
  const clusterOption = undefined;
  const { added, unreadable } = await addRecords(store, folder, await checksHere(clusterOption, io));
  for (const { why } of unreadable) io.stderr.write(`${why}\n`);
  return added;
}

export async function history(path: string, { clusterName, since, keep, json }: HistoryOptions, io: Io): Promise<void> {
  const absolutePath = resolve(io.cwd, path);
  if (!existsSync(absolutePath))
    throw new UsageError(`Failed to read ${path}: it does not exist. Please name a folder with run records, or a history file.`);
  const isFolder = statSync(absolutePath).isDirectory();
  using store = await openHistory(isFolder ? join(absolutePath, HISTORY_FILE) : absolutePath);
  const added = isFolder ? await addNewRecords(store, absolutePath, io) : 0;
  const forgotten = keep === undefined ? 0 : store.forget(daysBefore(io.now(), keep));
  if (added > 0) io.stderr.write(`${plural(added, 'run')} added\n`);
  if (forgotten > 0) io.stderr.write(`${plural(forgotten, 'run')} forgotten\n`);
  const cutoff = daysBefore(io.now(), since);
  const allSeries = store.series(cutoff);
  const seriesId = clusterName ?? (await chooseDefaultSeries(store, allSeries, io))?.id;
  const seriesHistory = seriesId === undefined ? undefined : historyOf(store, seriesId, cutoff);
  if (seriesHistory === undefined) {
    const ofCluster = clusterName === undefined ? '' : ` of ${clusterName}`;
    const clusterHint = allSeries.length === 0 ? '' : `, or one of its clusters: ${allSeries.map((one) => one.id).join(', ')}`;
    throw new UsageError(
      `Failed to show a history: ${path} has no run${ofCluster} in the last ${since} days. Please name another folder, or --since${clusterHint}.`,
    );
  }
  io.stdout.write(json ? `${JSON.stringify({ version: 1, ...seriesHistory }, null, 2)}\n` : terminalText(historyText(seriesHistory)));
}
