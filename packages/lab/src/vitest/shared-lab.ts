import { Mutex } from 'es-toolkit';
import type { Lab } from '../lab.js';
import type { LabOptions } from '../lab-options.js';
import { startLab } from '../start-lab.js';

/** The lab that the tests of one file use one after the other. */
export class SharedLab implements AsyncDisposable {
  readonly #options: LabOptions;
  /** A test may time out while the lab starts. The next test and the cleanup then wait for that lab. */
  readonly #mutex = new Mutex();
  #lab: Lab | undefined;

  constructor(options: LabOptions) {
    this.#options = options;
  }

  /** Returns the lab as it started. A lab that a test has broken beyond a reset is replaced, so that later tests do not fail too. */
  async next(): Promise<Lab> {
    await this.#mutex.acquire();
    try {
      await this.#lab?.reset().catch(async (error: unknown) => {
        this.#options.log?.(`Replacing the lab, because it cannot be reset: ${String(error)}`);
        await this.#stop();
      });
      this.#lab ??= await startLab(this.#options);
      return this.#lab;
    } finally {
      this.#mutex.release();
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#mutex.acquire();
    await this.#stop();
  }

  async #stop(): Promise<void> {
    const lab = this.#lab;
    this.#lab = undefined;
    await lab?.stop();
  }
}
