import { randomInt } from 'node:crypto';
import { stderr, stdout } from 'node:process';
import { onInterrupt } from 'aisbf-check/commands';
import { LabUsageError } from '../../../packages/lab/src/support/errors.js';
import { isAllowed } from '../allowance.js';
import { notRunVariationOutcome, outcomeText, type VariationOutcome, variationsText, variationTotals } from '../variations/outcome.js';
import { type VariationCase, type VariationPlan, variationCases } from '../variations/plan.js';
import { runCases } from '../variations/run-cases.js';
import { StoredCases } from '../variations/stored-cases.js';
import { concurrentLabCount, type ScoreCommandOptions } from './faults.js';

const DEFAULT_PAIR_COUNT = 150;

function buildPlan(options: ScoreCommandOptions, storedPlan: VariationPlan | undefined): VariationPlan {
  // `--judge-only` evaluates the stored runs and starts no lab.
  const { fault, sample, records, judgeOnly } = options;
  if (options.engine !== 'native')
    throw new LabUsageError('Failed to score variations: a lab in containers does not support variations. Please use --engine native.');
  if (judgeOnly && storedPlan === undefined) {
    const problem = records === undefined ? ': --records is missing' : ` in ${records}: it has none of score --variations`;
    throw new LabUsageError(`Failed to find run records${problem}. Please use --records to name a folder that score --variations wrote.`);
  }
  const seed = options.seed ?? storedPlan?.seed ?? randomInt(2 ** 31);
  const nodeKind = judgeOnly && storedPlan !== undefined ? storedPlan.nodeKind : options.nodeKind;
  if (storedPlan !== undefined && (storedPlan.seed !== seed || storedPlan.nodeKind !== nodeKind)) {
    throw new LabUsageError(
      `Failed to resume: ${records} was begun with --seed ${storedPlan.seed} --node-kind ${storedPlan.nodeKind}. Please use these, or another folder.`,
    );
  }
  const hasSelection = options.variation.length > 0 || fault.length > 0 || sample !== undefined;
  if (storedPlan !== undefined && !hasSelection) return { ...storedPlan, pairs: options.pairs ?? storedPlan.pairs };
  // By default, no pairs run if the user selected some variations but named no fault.
  const defaultPairs = hasSelection && fault.length === 0 ? 0 : DEFAULT_PAIR_COUNT;
  return {
    nodeKind,
    seed,
    variations: options.variation,
    sample,
    faults: fault,
    pairs: options.pairs ?? defaultPairs,
  };
}

/**
 * Implements `score --variations`. A case whose run is already stored is evaluated from that record, and the others run in labs.
 * @returns 0 if every planned case has ended, and no more were missed than allowed, otherwise 1
 */
export async function scoreVariations(options: ScoreCommandOptions): Promise<number> {
  const storedCases = options.records === undefined ? undefined : new StoredCases(options.records);
  const storedPlan = await storedCases?.plan();
  const plan = buildPlan(options, storedPlan);
  const cases = variationCases(plan);
  if (storedPlan === undefined) await storedCases?.storePlan(plan);

  const outcomes: VariationOutcome[] = [];
  const pending: VariationCase[] = [];
  for (const variationCase of cases) {
    const outcome = await storedCases?.judge(variationCase);
    if (outcome === undefined || (options.repeatWrong && outcome.result !== 'right')) pending.push(variationCase);
    else outcomes.push(outcome);
  }
  const { seed, nodeKind } = plan;
  stderr.write(`score: seed ${seed}, ${nodeKind} nodes; cases: ${cases.length}, judged on kept records: ${outcomes.length}\n`);
  if (options.judgeOnly) outcomes.push(...pending.map((variationCase) => notRunVariationOutcome(variationCase, 'it has no record')));
  else {
    using interrupt = onInterrupt(stderr);
    const reportOutcome = (outcome: VariationOutcome): void => {
      outcomes.push(outcome);
      stderr.write(`score: ${outcomes.length}/${cases.length} ${outcomeText(outcome)}\n`);
    };
    const jobs = Math.max(1, options.jobs ?? concurrentLabCount(options));
    await runCases(pending, { seed, nodeKind, storedCases, onCaseDone: reportOutcome, signal: interrupt.signal, jobs });
  }
  const document = { version: 1, seed, nodeKind, planned: cases.length, totals: variationTotals(outcomes), variations: outcomes };
  stdout.write(options.json ? `${JSON.stringify(document, null, 2)}\n` : variationsText(outcomes));
  const misses = outcomes.filter(({ result }) => result !== 'right');
  return outcomes.length === cases.length && isAllowed(misses, options) ? 0 : 1;
}
