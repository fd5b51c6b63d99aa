/** A record could not be written or read. The message says why and what to do. */
export class RecordError extends Error {
  override readonly name = 'RecordError';
}

/** Returns the message of a thrown value, which need not be an `Error`. */
export const messageOf = (thrown: unknown): string => (thrown instanceof Error ? thrown.message : String(thrown));
