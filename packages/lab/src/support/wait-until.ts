import { setTimeout as sleep } from 'node:timers/promises';

export interface WaitOptions {
  readonly timeoutMs: number;
  /** The pause between two tries. The default is 50 ms. */
  readonly intervalMs?: number;
  /** Returns the error that says what did not happen in time. */
  readonly timeoutError: () => Error;
}

/**
 * Polls a condition until it is true. The time-out also ends the wait for a try that hangs.
 * @throws the error of `timeoutError`, or whatever the condition throws
 */
export async function waitUntil(isMet: () => boolean | Promise<boolean>, options: WaitOptions): Promise<void> {
  const { timeoutMs, intervalMs = 50, timeoutError } = options;
  const finished = new AbortController();
  const pause = (ms: number) => sleep(ms, undefined, { signal: finished.signal });
  const poll = async () => {
    while (!(await isMet())) await pause(intervalMs);
  };
  try {
    await Promise.race([poll(), pause(timeoutMs).then(() => Promise.reject(timeoutError()))]);
  } finally {
    finished.abort();
  }
}
