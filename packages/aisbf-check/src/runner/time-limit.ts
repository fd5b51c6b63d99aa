import { timerMs } from '../model/duration.js';

export interface TimeLimit extends Disposable {
  readonly signal: AbortSignal;
}

export class TimeLimitError extends Error {}

/** Starts the timer. Without `ms` the signal never aborts. */
export function timeLimit(ms: number | undefined): TimeLimit {
  const controller = new AbortController();
  const reason = (): Error =>
    new TimeLimitError(`the time-out of ${ms === undefined ? 0 : Math.round(ms / 1000)} s was reached (--timeout)`);
  const timer = ms === undefined ? undefined : setTimeout(() => controller.abort(reason()), timerMs(ms));
  return { signal: controller.signal, [Symbol.dispose]: () => clearTimeout(timer) };
}
