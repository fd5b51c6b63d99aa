import { Mutex, upperFirst } from 'es-toolkit';
import { startLab } from '../api/start-lab.js';
import type { Lab } from '../model/lab.js';
import type { LabOptions } from '../model/lab-options.js';
import { ignoredSettingLines } from '../team-files/aisbf-config/ignored-settings.js';

/** The lab that the tests of one file use one after the other. */
export class SharedLab implements AsyncDisposable {
  readonly #options: LabOptions;
  /** A test may time out while the lab starts. The mutex makes the next test and the cleanup wait until that start has finished. */
  readonly #mutex = new Mutex();
  #lab: Lab | undefined;

  constructor(options: LabOptions) {
    this.#options = options;
  }

  /** Returns the lab in its initial state. If a test has broken the lab so that it cannot be reset, a new lab is started. */
  async next(): Promise<Lab> {
    await this.#mutex.acquire();
    try {
      await this.#lab?.reset().catch(async (error: unknown) => {
        this.#options.log?.(`Replacing the lab, because it cannot be reset: ${String(error)}`);
        await this.#stop();
      });
      this.#lab ??= await this.#start();
      return this.#lab;
    } finally {
      this.#mutex.release();
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#mutex.acquire();
    await this.#stop();
  }

  async #start(): Promise<Lab> {
    const lab = await startLab(this.#options);
    const lines = ignoredSettingLines(lab.spec, lab.nodeKind, "start the lab with nodeKind: 'real'");
    for (const line of lines) this.#options.log?.(`${upperFirst(line)}.`);
    return lab;
  }

  async #stop(): Promise<void> {
    const lab = this.#lab;
    this.#lab = undefined;
    await lab?.stop();
  }
}
