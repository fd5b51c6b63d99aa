import { join } from 'node:path';
import { addressesOf, readStart } from 'aisbf-check/runs';
import type { HistoryStore } from './store.js';

/** Histories written by earlier versions lack addresses, and without them two different clusters with the same name would be treated as one. */
export async function backfillAddresses(store: HistoryStore, folder: string): Promise<void> {
  const found: (readonly [name: string, cluster: string, addresses: readonly string[]])[] = [];
  for (const { cluster, file } of store.filesWithoutAddress()) {
    const start = await readStart(join(folder, file));
    if (start !== undefined) found.push([start.cluster.name, cluster, addressesOf(start.cluster)]);
  }
  if (found.length === 0) return;
  store.inTransaction(() => {
    for (const entry of found) store.addAddresses(...entry);
  });
}
