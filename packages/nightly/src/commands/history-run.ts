import { existsSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { type Io, plural, terminalText, UsageError } from 'aisbf-check/commands';
import { daysBefore } from '../history/days.js';
import { historyOf } from '../history/history.js';
import { historyText } from '../history/history-text.js';
import { mainSeries } from '../history/main-series.js';
import { newRecordsIn } from '../history/new-records.js';
import { HistoryStore } from '../history/store.js';

/** Options of `history`; `since` and `keep` are days. */
export interface HistoryOptions {
  readonly clusterName?: string;
  readonly since: number;
  readonly keep?: number;
  readonly json?: true;
}

/** Adds the folder's new records and returns their number. The checks are imported only if needed, because that is slower than reading the history. */
async function addNewRecords(store: HistoryStore, folder: string, io: Io): Promise<number> {
  if ((await newRecordsIn(folder, store)).length === 0) return 0;
  const [{ addRecords }, { checksHere }] = await Promise.all([import('../history/add-records.js'), import('aisbf-check/runs')]);
  const { added, unreadable } = await addRecords(store, folder, await checksHere(undefined, io));
  for (const { why } of unreadable) io.stderr.write(`${why}\n`);
  return added;
}

/** Adds new records of a folder to its history and prints what happened. */
export async function history(path: string, { clusterName, since, keep, json }: HistoryOptions, io: Io): Promise<void> {
  const absolutePath = resolve(io.cwd, path);
  if (!existsSync(absolutePath))
    throw new UsageError(`Failed to read ${path}: it does not exist. Please name a folder with run records, or a history file.`);
  const isFolder = statSync(absolutePath).isDirectory();
  using store = new HistoryStore(isFolder ? join(absolutePath, 'history.sqlite') : absolutePath);
  const added = isFolder ? await addNewRecords(store, absolutePath, io) : 0;
  const forgotten = keep === undefined ? 0 : store.forget(daysBefore(io.now(), keep));
  io.stderr.write(`${plural(added, 'run')} added${forgotten === 0 ? '' : `, ${forgotten} forgotten`}\n`);
  const cutoff = daysBefore(io.now(), since);
  const allSeries = store.series(cutoff);
  const id = clusterName ?? (await mainSeries(store, allSeries, io))?.id;
  const found = id === undefined ? undefined : historyOf(store, id, cutoff);
  if (found === undefined) {
    const whose = clusterName === undefined ? '' : ` of ${clusterName}`;
    const known = allSeries.length === 0 ? '' : `, or one of its clusters: ${allSeries.map((one) => one.id).join(', ')}`;
    throw new UsageError(
      `Failed to show a history: ${path} has no run${whose} in the last ${since} days. Please name another folder, or --since${known}.`,
    );
  }
  io.stdout.write(json ? `${JSON.stringify({ version: 1, ...found }, null, 2)}\n` : terminalText(historyText(found)));
}
