import { randomBytes } from 'node:crypto';

/** Generates W3C `traceparent` headers: one trace for the run, and one span for each request. */
export class Trace {
  readonly #trace = randomBytes(16).toString('hex');
  /** It starts at random so that concurrent runs do not collide, and counts up so that requests of one run do not. */
  #span = randomBytes(8).readBigUInt64BE();

  next(): string {
    this.#span = BigInt.asUintN(64, this.#span + 1n) || 1n;
    return `00-${this.#trace}-${this.#span.toString(16).padStart(16, '0')}-01`;
  }
}
