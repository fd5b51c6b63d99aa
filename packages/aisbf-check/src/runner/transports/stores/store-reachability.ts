import { describeThrown } from '../error-codes.js';
import { classifyStoreError, StoreTimeout } from './store-outcome.js';

/** Remembers that connecting to MySQL or Redis timed out, so that later requests fail at once instead of waiting again. */
export class StoreReachability {
  #reached = false;
  #timeout: StoreTimeout | undefined;

  reached(): void {
    this.#reached = true;
  }

  /** Records a failed connection. Only a time-out is remembered, because a refusal costs no time. */
  failed(error: unknown): void {
    if (this.#reached || classifyStoreError(error) !== 'store-timeout') return;
    this.#timeout ??= new StoreTimeout(`${describeThrown(error)} (known unreachable, not probed again)`, { cause: error });
  }

  /** @throws {StoreTimeout} if connecting has timed out and has never succeeded */
  check(): void {
    if (this.#timeout && !this.#reached) throw this.#timeout;
  }
}
