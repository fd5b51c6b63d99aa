import { setTimeout as sleep } from 'node:timers/promises';
import type { Lab } from '../lab.js';

/** Something that the lab does in the background. */
export interface Repeated {
  stop(): Promise<void>;
}

/** Does the same until it or the lab is stopped, with that pause after each time. One time that fails is left to the next. */
export function againAndAgain(lab: Lab, pauseMs: number, work: () => Promise<unknown>): Repeated {
  const over = new AbortController();
  const { signal } = over;
  lab.internals.warden.onRelease(() => over.abort());
  const working = (async () => {
    while (!signal.aborted) {
      await work().catch(() => undefined);
      await sleep(pauseMs, undefined, { signal }).catch(() => undefined);
    }
  })();
  return {
    async stop() {
      over.abort();
      await working;
    },
  };
}
