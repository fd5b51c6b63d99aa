import { setTimeout as sleep } from 'node:timers/promises';
import type { ReadyCheck } from './ready-when.js';

const POLL_INTERVAL_MS = 25;

/** @throws if the container exits, or is not ready within `readyTimeoutMs` */
export async function untilReady(
  { ready, readyTimeoutMs }: { readonly ready: ReadyCheck; readonly readyTimeoutMs: number },
  container: Parameters<ReadyCheck>[0],
  exitCode: Promise<number>,
): Promise<void> {
  let exitReason: string | undefined;
  void exitCode.then((code) => {
    exitReason = `it ended with code ${code}`;
  });
  const deadline = Date.now() + readyTimeoutMs;
  let lastError: unknown;
  for (;;) {
    const isReady = await ready(container).catch((error: unknown) => {
      lastError = error;
      return false;
    });
    if (isReady) return;
    if (exitReason !== undefined) throw new Error(exitReason);
    if (Date.now() > deadline) throw new Error(`it was not ready within ${readyTimeoutMs} ms`, { cause: lastError });
    await sleep(POLL_INTERVAL_MS);
  }
}
