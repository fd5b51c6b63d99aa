import { join } from 'node:path';
import { addressesOf, readStart } from 'aisbf-check/runs';
import type { HistoryStore } from './store.js';

/**
 * Backfills cluster addresses from the run records, because histories written by earlier versions lack them. Without addresses, the next run with
 * the same name would be attributed to the same cluster.
 */
export async function learnAddresses(store: HistoryStore, folder: string): Promise<void> {
  for (const { cluster, file } of store.filesWithoutAddress()) {
    const start = await readStart(join(folder, file));
    if (start !== undefined) store.addAddresses(start.cluster.name, cluster, addressesOf(start.cluster));
  }
}
