import { startLab } from '../../api/start-lab.js';
import { assertNodeReady } from '../../components/nodes/ready.js';
import type { Lab } from '../../model/lab.js';
import type { LabOptions } from '../../model/lab-options.js';

/** A lab that is reused for many faults. It is replaced when a fault leaves it unhealthy. */
export class ReusableLab implements AsyncDisposable {
  readonly options: LabOptions;
  #lab: Lab | undefined;

  constructor(options: LabOptions) {
    this.options = options;
  }

  async get(): Promise<Lab> {
    if (this.#lab !== undefined && !(await isHealthy(this.#lab))) await this.drop();
    this.#lab ??= await startLab(this.options);
    return this.#lab;
  }

  /** Stops the lab, so that the next {@link get} starts a new one. */
  async drop(): Promise<void> {
    const lab = this.#lab;
    this.#lab = undefined;
    await lab?.stop();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.drop();
  }
}

async function isHealthy(lab: Lab): Promise<boolean> {
  try {
    await Promise.all([...lab.nodes, lab.staging].map((node) => assertNodeReady(lab, node)));
    return true;
  } catch {
    return false;
  }
}
