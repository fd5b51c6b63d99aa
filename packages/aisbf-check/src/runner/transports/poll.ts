import { type PollAttempt, pollUntilFinal } from '../../engine/retries.js';
import { pause } from './pause.js';

/** Polls with real pauses until an attempt is final or the signal has aborted. `count` starts at 1. */
export async function poll<T>(signal: AbortSignal, attempt: (count: number) => Promise<PollAttempt<T>>): Promise<T> {
  async function attemptAfterPause(count: number, pauseMs: number | undefined): Promise<PollAttempt<T>> {
    if (pauseMs !== undefined) await pause(pauseMs, signal);
    const polled = await attempt(count);
    return signal.aborted ? { ...polled, isFinal: true } : polled;
  }
  // A generator cannot await, so the loop yields each promise and is resumed with its value.
  const loop = pollUntilFinal<T, Promise<PollAttempt<T>>, PollAttempt<T>>(function* (count, pauseMs) {
    return yield attemptAfterPause(count, pauseMs);
  });
  let step = loop.next();
  while (!step.done) step = loop.next(await step.value);
  return step.value;
}
