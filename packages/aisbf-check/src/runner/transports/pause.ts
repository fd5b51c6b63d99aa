import { setTimeout as sleep } from 'node:timers/promises';
import { timerMs } from '../../model/duration.js';

/** Sleeps for `ms`. If the signal aborts it returns early without throwing, so the caller must check the signal. */
export async function pause(ms: number, signal: AbortSignal): Promise<void> {
  if (signal.aborted) return;
  await sleep(timerMs(ms), undefined, { signal }).catch((error: unknown) => {
    if (!signal.aborted) throw error;
  });
}
