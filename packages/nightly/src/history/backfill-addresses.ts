import { join } from 'node:path';
import { addressesOf, readStart } from 'aisbf-check/runs';
import type { HistoryStore } from './store.js';

/**
 * Adds missing cluster addresses to the history, from the saved runs in a folder. Histories written by earlier versions lack addresses, and
 * without them two different clusters with the same name would be treated as one.
 */
export async function backfillAddresses(store: HistoryStore, folder: string): Promise<void> {
  for (const { cluster: clusterId, file } of store.filesWithoutAddress()) {
    // The first line of a saved run describes its cluster.
    const start = await readStart(join(folder, file));
    if (start !== undefined) store.addAddresses(start.cluster.name, clusterId, addressesOf(start.cluster));
  }
}
