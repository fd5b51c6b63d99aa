import { dirname } from 'node:path';
import { makeFolder, messageOf } from 'aisbf-check/commands';
import { realPathOf } from './database-file.js';
import { waitUntilFree } from './lock.js';
import { HistoryStore } from './store.js';

export const HISTORY_FILE = 'history.sqlite';

export class HistoryError extends Error {
  override readonly name = 'HistoryError';

  constructor(file: string, cause: unknown) {
    super(
      `Failed to use the history ${file}: ${messageOf(cause)}. Please check the disk's free space and the permissions. If the file is damaged, move it away: the next run rebuilds it from the records.`,
      { cause },
    );
  }
}

/** @throws {HistoryError} */
export async function openHistory(file: string): Promise<HistoryStore> {
  try {
    makeFolder(dirname(file));
    await waitUntilFree(realPathOf(file));
    return new HistoryStore(file);
  } catch (cause) {
    throw new HistoryError(file, cause);
  }
}
