import { setTimeout as sleep } from 'node:timers/promises';
import type { Lab } from '../../model/lab.js';
import { onLabStop } from './lab-access.js';

export interface BackgroundTask {
  stop(): Promise<void>;
}

/** Repeats `work`, pausing `pauseMs` after each attempt, until the task or the lab is stopped. Failed attempts are ignored. */
export function repeatInBackground(lab: Lab, pauseMs: number, work: () => Promise<unknown>): BackgroundTask {
  const controller = new AbortController();
  const { signal } = controller;
  onLabStop(lab, () => controller.abort());
  const loop = (async () => {
    while (!signal.aborted) {
      await work().catch(() => undefined);
      await sleep(pauseMs, undefined, { signal }).catch(() => undefined);
    }
  })();
  return {
    async stop() {
      controller.abort();
      await loop;
    },
  };
}
