export interface TimeLimit extends Disposable {
  readonly signal: AbortSignal;
}

/** Node fires a timer at once if it is set for longer than this. */
const MAX_TIMER_MS = 2 ** 31 - 1;

/** Starts the timer. Without `ms` the signal never aborts. */
export function timeLimit(ms: number | undefined): TimeLimit {
  const controller = new AbortController();
  const reason = (): Error => new Error(`the time-out of ${ms === undefined ? 0 : Math.round(ms / 1000)} s was reached (--timeout)`);
  const timer = ms === undefined ? undefined : setTimeout(() => controller.abort(reason()), Math.min(ms, MAX_TIMER_MS));
  return { signal: controller.signal, [Symbol.dispose]: () => clearTimeout(timer) };
}
