import { type Reply, send } from '../../support/send.js';

/** Sends a GET request. Returns undefined if it fails or times out. */
export async function replyWithin(url: string, timeoutMs: number): Promise<Reply | undefined> {
  return send(url, { timeoutMs }).catch(() => undefined);
}

/** This is longer than any random delay of a fault. */
const TIMEOUT_MS = 30_000;

/** Returns how many milliseconds `GET /` takes on a new connection. It gives up after `timeoutMs`. */
export async function measureRootLatencyMs(url: string, timeoutMs = TIMEOUT_MS): Promise<number> {
  const startMs = performance.now();
  await replyWithin(`${url}/`, timeoutMs);
  return Math.round(performance.now() - startMs);
}
