import { join } from 'node:path';
import { startLab } from '../../packages/lab/src/api/start-lab.js';
import { knownFaults } from '../../packages/lab/src/faults/registry.js';
import type { LabOptions } from '../../packages/lab/src/model/lab-options.js';
import { omitUndefined } from '../../packages/lab/src/support/omit-undefined.js';
import { ReusableLab } from '../../packages/lab/src/uses/reproduce/reusable-lab.js';
import type { FaultCase, FaultOutcome, HealthyOutcome } from './case.js';
import { faultCases, healthyCases, type ScoreOptions } from './plan.js';
import { notRunFaultOutcome, scoreFault } from './score-fault.js';
import { scoreHealthy } from './score-healthy.js';

export interface Score {
  readonly faults: readonly FaultOutcome[];
  readonly healthy: readonly HealthyOutcome[];
}

export interface ScoreProgress {
  planned(faults: number, healthy: number): void;
  fault(outcome: FaultOutcome): void;
  healthy(outcome: HealthyOutcome): void;
}

/** Several workers can share one queue. */
export async function drainQueue<T>(queue: T[], signal: AbortSignal | undefined, handle: (item: T) => Promise<void>): Promise<void> {
  for (let next = queue.shift(); next !== undefined; next = queue.shift()) {
    if (signal?.aborted === true) return;
    await handle(next);
  }
}

export function labOptions({ engine, nodeKind, release, repair }: ScoreOptions): LabOptions {
  return { engine, nodeKind, repair, ...omitUndefined({ release }) };
}

/** The diagnosis of a slow fault takes minutes, but uses almost no CPU. */
const maxSlowLabs = ({ engine, nodeKind }: ScoreOptions): number => (engine === 'native' && nodeKind === 'fake' ? 3 : 1);

export const isSlowFault = ({ id }: FaultCase): boolean => knownFaults.some((fault) => fault.id === id && fault.waits);

/** Each worker reuses one lab for its faults. */
export async function runScore(options: ScoreOptions, progress: ScoreProgress, signal?: AbortSignal): Promise<Score> {
  const cases = faultCases(options);
  const healthyLabs = healthyCases(options);
  progress.planned(cases.length, healthyLabs.length);
  const faultOutcomes: FaultOutcome[] = [];
  const healthyOutcomes: HealthyOutcome[] = [];
  const numberedFaults = cases.map((fault, position) => ({ fault, position }));
  const slowQueue = numberedFaults.filter(({ fault }) => isSlowFault(fault));
  const faultQueue = numberedFaults.filter(({ fault }) => !isSlowFault(fault));
  const healthyQueue = healthyLabs.map((healthyCase, position) => ({ healthyCase, position }));

  async function runFaults(queue: typeof numberedFaults, workerIndex: number): Promise<void> {
    // `disguise` gives the lab's nodes, identities and routes random names, to show that no diagnosis depends on names.
    const defaultLabOptions = { ...labOptions(options), nodes: 3, disguise: { seed: options.seed + workerIndex } };
    await using reusableLab = new ReusableLab(defaultLabOptions);
    await drainQueue(queue, signal, async ({ fault, position }) => {
      const outcome = await (fault.size === undefined
        ? scoreInReusedLab(reusableLab, fault, options)
        : scoreInNewLab({ ...defaultLabOptions, ...fault.size }, fault, options));
      faultOutcomes[position] = outcome;
      progress.fault(outcome);
    });
  }

  async function runWorker(workerIndex: number): Promise<void> {
    await runFaults(faultQueue, workerIndex);
    await drainQueue(healthyQueue, signal, async ({ healthyCase, position }) => {
      const { records, otherClients, completions } = options;
      const record = records === undefined ? undefined : join(records, `healthy@${position + 1}.ndjson`);
      const outcome = await scoreHealthy(healthyCase, labOptions(options), { record, otherClients, completions });
      healthyOutcomes.push(outcome);
      progress.healthy(outcome);
    });
  }

  const slowLabCount = Math.min(maxSlowLabs(options), slowQueue.length);
  await Promise.all([
    ...Array.from({ length: options.jobs }, (_, index) => runWorker(index)),
    ...Array.from({ length: slowLabCount }, (_, index) => runFaults(slowQueue, options.jobs + index)),
  ]);
  // After an abort, the array has holes for the cases that did not run.
  return { faults: faultOutcomes.filter((outcome) => outcome !== undefined), healthy: healthyOutcomes };
}

async function scoreInNewLab(lab: LabOptions, fault: FaultCase, options: ScoreOptions): Promise<FaultOutcome> {
  try {
    await using newLab = await startLab(lab);
    return await scoreFault(newLab, fault, options);
  } catch (error) {
    return notRunFaultOutcome(fault, error);
  }
}

export async function scoreInReusedLab(reusableLab: ReusableLab, fault: FaultCase, options: ScoreOptions): Promise<FaultOutcome> {
  try {
    const outcome = await scoreFault(await reusableLab.get(), fault, options);
    if (!outcome.healed) await reusableLab.drop();
    return outcome;
  } catch (error) {
    await reusableLab.drop();
    return notRunFaultOutcome(fault, error);
  }
}
