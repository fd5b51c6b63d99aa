import { pause } from './pause.js';

export interface PollAttempt<T> {
  readonly result: T;
  /** True ends the polling with this result. */
  readonly isFinal: boolean;
  /** How long to wait before the next attempt. */
  readonly pauseMs: number;
}

/** Repeats `attempt` until one is final or the signal has aborted, and returns the last result. `count` starts at 1. */
export async function poll<T>(signal: AbortSignal, attempt: (count: number) => Promise<PollAttempt<T>>): Promise<T> {
  for (let count = 1; ; count++) {
    const { result, isFinal, pauseMs } = await attempt(count);
    if (isFinal || signal.aborted) return result;
    await pause(pauseMs, signal);
  }
}
