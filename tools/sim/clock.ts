import { syncBuiltinESMExports } from 'node:module';
import { performance } from 'node:perf_hooks';
import { install } from '@sinonjs/fake-timers';

const EPOCH_MS = Date.UTC(2026, 0, 5);
const MAX_RUN_MS = 3 * 3_600_000;

const realSetImmediate = setImmediate;
const clock = install({
  now: EPOCH_MS,
  toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'setImmediate', 'clearImmediate', 'Date'],
});

/** Milliseconds since the current gate began. */
export const now = (): number => clock.now - EPOCH_MS;
performance.now = now;
syncBuiltinESMExports();

export const at = (ms: number, work: () => void): void => void setTimeout(work, Math.max(0, Math.round(ms) - now()));

export const until = (ms: number): Promise<void> => new Promise((resolve) => (Number.isFinite(ms) ? at(ms, resolve) : undefined));

/** Lets time pass in which no timer fires, as in a process that gets no CPU. */
export const freeze = (ms: number): void => void clock.jump(ms);

export function resetClock(): void {
  clock.reset();
}

/** Jumps from timer to timer until the work has ended. Between two timers, all promises that can settle do so. */
export function drive<T>(work: Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    let hasEnded = false;
    work.then(resolve, reject).finally(() => {
      hasEnded = true;
    });
    const step = (): void => {
      if (hasEnded) return;
      if (now() > MAX_RUN_MS || clock.countTimers() === 0) reject(new Error('the gate never ends'));
      else realSetImmediate(step);
      clock.next();
    };
    realSetImmediate(step);
  });
}
