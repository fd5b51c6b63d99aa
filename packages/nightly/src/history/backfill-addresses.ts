import { join } from 'node:path';
import { addressesOf, readStart } from 'aisbf-check/runs';
import type { HistoryStore } from './store.js';

/** Histories written by earlier versions lack addresses, and without them two different clusters with the same name would be treated as one. */
export async function backfillAddresses(store: HistoryStore, folder: string): Promise<void> {
  for (const { cluster, file } of store.filesWithoutAddress()) {
    const start = await readStart(join(folder, file));
    if (start !== undefined) store.addAddresses(start.cluster.name, cluster, addressesOf(start.cluster));
  }
}
