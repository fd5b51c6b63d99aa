import { type Reply, send } from '../../support/send.js';

/** Sends a GET request. Returns undefined if it fails or times out. */
export async function replyWithin(url: string, timeoutMs: number): Promise<Reply | undefined> {
  return send(url, { timeoutMs }).catch(() => undefined);
}

/** This is longer than any delay that a fault adds. */
const TIMEOUT_MS = 30_000;

/** Returns how many milliseconds `GET /` takes on a new connection. */
export async function measureRootLatencyMs(url: string): Promise<number> {
  const startMs = performance.now();
  await replyWithin(`${url}/`, TIMEOUT_MS);
  return Math.round(performance.now() - startMs);
}
