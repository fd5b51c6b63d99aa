import { range, sortBy } from 'es-toolkit';
import { ReusableLab } from '../../../packages/lab/src/uses/reproduce/reusable-lab.js';
import { drainQueue, isSlowFault } from '../run-score.js';
import type { VariationOutcome } from './outcome.js';
import type { VariationCase, VariationPlan } from './plan.js';
import { runCase } from './run-case.js';
import type { StoredCases } from './stored-cases.js';

interface RunOptions extends Pick<VariationPlan, 'nodeKind' | 'seed'> {
  /** The number of labs that run at once. */
  readonly jobs: number;
  /** The folder in which the runs are saved, if any. */
  readonly storedCases: StoredCases | undefined;
  readonly signal: AbortSignal;
  onCaseDone(outcome: VariationOutcome): void;
}

/** Cases with a slow fault come last. Each worker reuses one lab. */
export async function runCases(cases: readonly VariationCase[], options: RunOptions): Promise<void> {
  const { nodeKind, seed, jobs, storedCases, signal, onCaseDone } = options;
  const queue = sortBy(cases, [({ fault }) => fault !== undefined && isSlowFault(fault)]);
  async function worker(index: number): Promise<void> {
    await using reusableLab = new ReusableLab({ engine: 'native', nodeKind, disguise: { seed: seed + index } });
    await drainQueue(queue, signal, async (variationCase) => onCaseDone(await runCase(reusableLab, variationCase, storedCases)));
  }
  await Promise.all(range(jobs).map(worker));
}
