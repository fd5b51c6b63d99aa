/** A record could not be written or read. The message says why and what to do. */
export class RecordError extends Error {
  override readonly name = 'RecordError';
}
