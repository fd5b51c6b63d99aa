import { messageOf } from 'aisbf-check/commands';
import { assessOnItsDay, type Check, clusterStateOf, type RunRecord, readNamedRecord } from 'aisbf-check/runs';
import { sortBy } from 'es-toolkit';
import { storeClusterChanges } from './add-changes.js';
import { backfillAddresses } from './backfill-addresses.js';
import { newRecordsIn } from './new-records.js';
import { nameWithoutRecord, summariseRun } from './run-summary.js';
import { clusterAndFilterOf } from './series.js';
import type { HistoryStore } from './store.js';

export interface Unreadable {
  readonly file: string;
  readonly why: string;
}

function entryOf(file: string, record: RunRecord, checks: readonly Check[]) {
  const run = assessOnItsDay(record, checks);
  return { file, summary: summariseRun(run, checks), state: clusterStateOf(run.view), findings: run.document.findings };
}

/** Adds a run that `addRecords` did not find: its record could not be written, or `--record` gave it a name that the history already has. */
export function addRunIfMissing(store: HistoryStore, record: RunRecord, checks: readonly Check[]): void {
  const run = { subject: clusterAndFilterOf(record, checks), at: record.started.at };
  if (store.hasRun(run)) return;
  const entries = [entryOf(nameWithoutRecord(run), record, checks)];
  store.add(entries);
  storeClusterChanges(store, entries);
}

export async function addRecords(
  store: HistoryStore,
  folder: string,
  checks: readonly Check[],
): Promise<{ readonly added: number; readonly unreadable: readonly Unreadable[] }> {
  const runs = [];
  const unreadable: Unreadable[] = [];
  for (const file of await newRecordsIn(folder, store)) {
    try {
      const record = await readNamedRecord(file, folder);
      // A record without an end belongs to a run that was killed or is still going. A shard is only part of a run.
      if (record.ended === undefined || record.started.shard !== undefined) continue;
      runs.push(entryOf(file, record, checks));
    } catch (error) {
      unreadable.push({ file, why: messageOf(error) });
    }
  }
  await backfillAddresses(store, folder);
  const inOrder = sortBy(runs, [({ summary }) => summary.at]);
  store.add(inOrder);
  storeClusterChanges(store, inOrder);
  return { added: runs.length, unreadable };
}
