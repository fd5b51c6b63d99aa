import { readdir } from 'node:fs/promises';
import type { HistoryStore } from './store.js';

/** Returns the names of the run records (saved runs) in a folder that are not in the history yet. Exported copies of records are ignored. */
export async function newRecordsIn(folder: string, store: HistoryStore): Promise<readonly string[]> {
  const names = await readdir(folder);
  return names.filter((name) => name.endsWith('.ndjson') && !name.endsWith('.export.ndjson') && !store.has(name));
}
