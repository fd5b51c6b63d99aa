import type { WaitStrategy } from 'testcontainers';
import type { LabNetwork } from './networks.js';

/** A readiness test that is polled until it returns true. A rejection counts as "not ready yet". */
export type ReadyCheck = (container: { addressIn(network: LabNetwork): string; published(port: number): number }) => Promise<boolean>;

/** Wraps `waitForContainer` as a Testcontainers wait strategy. The strategy only reports `timeoutMs`; `waitForContainer` must enforce it. */
export function toWaitStrategy(waitForContainer: (containerId: string) => Promise<void>, timeoutMs: number): WaitStrategy {
  const strategy: WaitStrategy = {
    waitUntilReady: (container) => waitForContainer(container.id),
    withStartupTimeout: () => strategy,
    isStartupTimeoutSet: () => true,
    getStartupTimeout: () => timeoutMs,
  };
  return strategy;
}
