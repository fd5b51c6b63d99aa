import { waitUntilReady } from '../../processes/wait-until-ready.js';
import type { ReadyCheck } from './ready-when.js';

const POLL_INTERVAL_MS = 25;

/** @throws if the container exits, or is not ready within `readyTimeoutMs` */
export async function untilReady(
  { ready, readyTimeoutMs }: { readonly ready: ReadyCheck; readonly readyTimeoutMs: number },
  container: Parameters<ReadyCheck>[0],
  exitCode: Promise<number>,
): Promise<void> {
  await waitUntilReady(() => ready(container), exitCode, { timeoutMs: readyTimeoutMs, intervalMs: POLL_INTERVAL_MS });
}
