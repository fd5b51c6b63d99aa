import type { Waited } from '../../../model/observation.js';
import type { ProbeRequest } from '../../../model/probe-request.js';

const MIN_RECORDED_WAIT_MS = 10;

interface Waiting {
  readonly wantedMs: number;
  phaseMs: number;
  mutexMs: number;
}

/** Measures how long each probe waited before it was sent: for the scheduler's constraints, for mutexes, and for limits. `--timing` shows it. */
export class QueueTimes {
  readonly #waiting = new Map<string, Waiting>();

  /** @param now milliseconds since the run began */
  constructor(readonly now: () => number) {}

  /** Notes that test cases want these probes. Only the first call for a probe counts. */
  want(requests: readonly ProbeRequest[]): void {
    const wantedMs = this.now();
    for (const { key } of requests) if (!this.#waiting.has(key)) this.#waiting.set(key, { wantedMs, phaseMs: 0, mutexMs: 0 });
  }

  begin(requests: readonly ProbeRequest[]): void {
    const now = this.now();
    for (const { key } of requests) {
      const waiting = this.#waiting.get(key);
      if (waiting !== undefined) waiting.phaseMs = now - waiting.wantedMs;
    }
  }

  afterMutex({ key }: ProbeRequest, sinceMs: number): void {
    const waiting = this.#waiting.get(key);
    if (waiting !== undefined) waiting.mutexMs += this.now() - sinceMs;
  }

  /** Returns and forgets the waits of a probe. Returns undefined if it was sent at once. */
  take(request: ProbeRequest, sentMs: number): Waited | undefined {
    const waiting = this.#waiting.get(request.key);
    if (waiting === undefined) return undefined;
    this.#waiting.delete(request.key);
    const { wantedMs, phaseMs, mutexMs } = waiting;
    const pauseMs = 'pauseMs' in request ? (request.pauseMs ?? 0) : 0;
    // Apart from the probe's deliberate pause, the remaining time was spent waiting for concurrency and rate limits.
    const limitMs = Math.max(0, sentMs - wantedMs - phaseMs - mutexMs - pauseMs);
    const totalMs = phaseMs + mutexMs + limitMs;
    return totalMs < MIN_RECORDED_WAIT_MS ? undefined : { phaseMs, lockMs: mutexMs, limitMs };
  }
}
