import type { WaitStrategy } from 'testcontainers';
import type { LabNetwork } from './networks.js';

/** A readiness test that is polled until it returns true. A rejection counts as "not ready yet". */
export type ReadyCheck = (container: { addressIn(network: LabNetwork): string; published(port: number): number }) => Promise<boolean>;

/** Wraps `ready` as a Testcontainers wait strategy. `ready` must enforce the timeout itself. */
export function toWaitStrategy(ready: (containerId: string) => Promise<void>, timeoutMs: number): WaitStrategy {
  const strategy: WaitStrategy = {
    waitUntilReady: (container) => ready(container.id),
    withStartupTimeout: () => strategy,
    isStartupTimeoutSet: () => true,
    getStartupTimeout: () => timeoutMs,
  };
  return strategy;
}
