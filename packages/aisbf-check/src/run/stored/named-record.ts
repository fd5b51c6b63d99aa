import { resolve } from 'node:path';
import { withForwardSlashes } from '../../model/paths.js';
import type { RunRecord } from '../../record/events.js';
import { readRecord } from '../../record/reader.js';
import { RecordError } from '../../record/record-error.js';
import { UsageError } from '../exit-codes.js';

/** @throws {UsageError} if the file is not a readable run record */
export async function readNamedRecord(path: string, cwd: string): Promise<RunRecord> {
  try {
    return await readRecord(withForwardSlashes(resolve(cwd, path)));
  } catch (error) {
    // The user named the file, so a bad file is a usage error.
    if (error instanceof RecordError) throw new UsageError(error.message, { cause: error });
    throw error;
  }
}
