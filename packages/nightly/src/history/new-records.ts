import { readdir } from 'node:fs/promises';
import type { HistoryStore } from './store.js';

export async function newRecordsIn(folder: string, store: HistoryStore): Promise<readonly string[]> {
  const names = await readdir(folder);
  return names.filter((name) => name.endsWith('.ndjson') && !name.endsWith('.export.ndjson') && !store.has(name));
}
