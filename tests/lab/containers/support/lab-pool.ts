import type { Lab } from '../../../../packages/lab/src/lab.js';
import type { LabOptions } from '../../../../packages/lab/src/lab-options.js';
import { startLab } from '../../../../packages/lab/src/start-lab.js';

/** A pool of running labs. Each lab is used by one test at a time. */
export interface LabPool {
  use<T>(work: (lab: Lab) => Promise<T>): Promise<T>;
  stop(): Promise<void>;
}

/** Starts `count` labs in sequence. On 2 cores a parallel start is no faster and needs longer timeouts. */
export async function startLabs(count: number, options: LabOptions): Promise<LabPool> {
  const free: Lab[] = [];
  const waiting: ((lab: Lab) => void)[] = [];
  const stopAll = async (labs: readonly Lab[]): Promise<void> => void (await Promise.all(labs.map((lab) => lab.stop())));
  try {
    for (let nth = 0; nth < count; nth += 1) free.push(await startLab(options));
  } catch (error) {
    await stopAll(free);
    throw error;
  }
  const all = new Set(free);
  /** Replaces the lab of a failed test, so that its state cannot affect other tests. */
  const replaceLab = async (lab: Lab): Promise<Lab> => {
    all.delete(lab);
    await lab.stop();
    const other = await startLab(options);
    all.add(other);
    return other;
  };
  const acquire = (): Promise<Lab> => {
    const lab = free.pop();
    return lab === undefined ? new Promise((resolve) => waiting.push(resolve)) : Promise.resolve(lab);
  };
  return {
    async use(work) {
      let lab = await acquire();
      try {
        return await work(lab);
      } catch (error) {
        lab = await replaceLab(lab);
        throw error;
      } finally {
        const next = waiting.shift();
        if (next === undefined) free.push(lab);
        else next(lab);
      }
    },
    stop: () => stopAll([...all]),
  };
}
