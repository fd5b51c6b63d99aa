import { range, sortBy } from 'es-toolkit';
import { ReusableLab } from '../reusable-lab.js';
import { drainQueue, isSlowFault } from '../run-score.js';
import type { VariationOutcome } from './outcome.js';
import type { VariationCase, VariationPlan } from './plan.js';
import { runCase } from './run-case.js';
import type { StoredCases } from './stored-cases.js';

interface RunOptions extends Pick<VariationPlan, 'nodeKind' | 'seed'> {
  /** The number of labs that run at once. */
  readonly jobs: number;
  /** The folder in which the runs are saved, if any. */
  readonly kept: StoredCases | undefined;
  readonly signal: AbortSignal;
  /** Is called after each case. */
  done(outcome: VariationOutcome): void;
}

/**
 * Runs the cases of `score --variations`, each a healthy but unusual cluster, alone or with a fault. Slow faults come last.
 * Each worker reuses one lab, whose components get random names (`disguise`).
 */
export async function runCases(cases: readonly VariationCase[], { nodeKind, seed, jobs, kept, signal, done }: RunOptions): Promise<void> {
  const queue = sortBy(cases, [({ fault }) => fault !== undefined && isSlowFault(fault)]);
  async function worker(index: number): Promise<void> {
    await using reusableLab = new ReusableLab({ engine: 'native', nodeKind, disguise: { seed: seed + index } });
    await drainQueue(queue, signal, async (variationCase) => done(await runCase(reusableLab, variationCase, kept)));
  }
  await Promise.all(range(jobs).map(worker));
}
