import type { FaultEvidence } from '../fault-definition.js';
import { measureRootLatencyMs } from './reply.js';

/** The milliseconds that a test may choose for a delay which {@link proveDelay} proves. A shorter one would be lost in noise. */
export const PROVABLE_DELAYS = { min: 100, max: 3_600_000 };

/** The proof does not wait out a longer delay than this, which exceeds every random one. */
const MAX_WAIT_MS = 6000;

/** Proves that a proxy delays `GET /`. To allow for noise, it requires only half the delay. */
export async function proveDelay(proxiedUrl: string, directUrl: string, delayMs: number): Promise<FaultEvidence> {
  // The quicker of 2 requests counts, because a balancer may send one to a node that another fault delays.
  const directMs = Math.min(await measureRootLatencyMs(directUrl, MAX_WAIT_MS), await measureRootLatencyMs(directUrl, MAX_WAIT_MS));
  const proxiedMs = await measureRootLatencyMs(proxiedUrl, directMs + MAX_WAIT_MS);
  return {
    isActive: proxiedMs - directMs >= 0.5 * Math.min(delayMs, MAX_WAIT_MS),
    observed: `GET / takes ${proxiedMs} ms, and ${directMs} ms without that proxy`,
  };
}
