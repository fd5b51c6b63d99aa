import type { Cluster } from '../cluster-file/cluster.js';
import { SPECS_CHECK } from '../model/spec.js';
import type { TestCase } from '../model/test-case.js';
import { capturesSecret } from '../specs/spec-of.js';

/** A response can hold a secret before a spec captures it. So a run with such a spec writes nothing until all specs have ended. */
export class HeldOutput {
  #runningSpecs = new Set<TestCase>();
  readonly #held: ((wasHeld: boolean) => void)[] = [];

  plan(cluster: Cluster, testCases: readonly TestCase[]): void {
    const specCases = testCases.filter(({ check }) => check === SPECS_CHECK);
    if (specCases.some((test) => capturesSecret(cluster, test))) this.#runningSpecs = new Set(specCases);
  }

  /** Calls `write` now, or once all secrets are known. What was held must be redacted again. */
  add(write: (wasHeld: boolean) => void): void {
    if (this.#runningSpecs.size === 0) write(false);
    else this.#held.push(write);
  }

  ended(test: TestCase): void {
    if (this.#runningSpecs.delete(test) && this.#runningSpecs.size === 0) this.release();
  }

  release(): void {
    this.#runningSpecs.clear();
    for (const write of this.#held.splice(0)) write(true);
  }
}
