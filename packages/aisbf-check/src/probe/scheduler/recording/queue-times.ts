import type { Waited } from '../../../model/observation.js';
import type { ProbeRequest } from '../../../model/probe-request.js';

/** Shorter waits say nothing. */
const MIN_MS = 10;

interface Waiting {
  readonly wantedMs: number;
  phaseMs: number;
  lockMs: number;
}

/** Why requests were not sent as soon as a test case wanted to know. */
export class Waits {
  readonly #waiting = new Map<string, Waiting>();

  /** @param now milliseconds since the run began */
  constructor(readonly now: () => number) {}

  /** Some test case wants to know these, from now on if not before. */
  want(requests: readonly ProbeRequest[]): void {
    const wantedMs = this.now();
    for (const { key } of requests) if (!this.#waiting.has(key)) this.#waiting.set(key, { wantedMs, phaseMs: 0, lockMs: 0 });
  }

  /** Nothing that must come before them is under way any more. */
  begin(requests: readonly ProbeRequest[]): void {
    const now = this.now();
    for (const { key } of requests) {
      const waiting = this.#waiting.get(key);
      if (waiting !== undefined) waiting.phaseMs = now - waiting.wantedMs;
    }
  }

  /** It waited for others that must not be under way beside it, since that moment. */
  locked({ key }: ProbeRequest, sinceMs: number): void {
    const waiting = this.#waiting.get(key);
    if (waiting !== undefined) waiting.lockMs += this.now() - sinceMs;
  }

  /** What a request waited for until it was sent; undefined where it was sent at once. It is forgotten. */
  take(request: ProbeRequest, sentMs: number): Waited | undefined {
    const waiting = this.#waiting.get(request.key);
    if (waiting === undefined) return undefined;
    this.#waiting.delete(request.key);
    const { wantedMs, phaseMs, lockMs } = waiting;
    const pauseMs = 'pauseMs' in request ? (request.pauseMs ?? 0) : 0;
    const limitMs = Math.max(0, sentMs - wantedMs - phaseMs - lockMs - pauseMs);
    return phaseMs + lockMs + limitMs < MIN_MS ? undefined : { phaseMs, lockMs, limitMs };
  }
}
