import { randomBytes } from 'node:crypto';

/** Generates W3C `traceparent` headers: one trace for the run, and one span for each request. */
export class Trace {
  readonly #traceId = randomBytes(16).toString('hex');
  /** The span id starts at a random value, so that concurrent runs do not collide. It counts up, so that each request gets its own. */
  #spanId = randomBytes(8).readBigUInt64BE();

  next(): string {
    // The id wraps around at 64 bits and skips 0, which the standard forbids.
    this.#spanId = BigInt.asUintN(64, this.#spanId + 1n) || 1n;
    // The format is version-traceId-spanId-flags, and the flag 01 means "sampled".
    return `00-${this.#traceId}-${this.#spanId.toString(16).padStart(16, '0')}-01`;
  }
}
