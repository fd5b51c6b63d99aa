import { stderr, stdout } from 'node:process';
import { onInterrupt, plural } from 'aisbf-check/commands';
import { knownFaults } from '../../../packages/lab/src/faults/registry.js';
import { ReusableLab } from '../../../packages/lab/src/uses/reproduce/reusable-lab.js';
import { isAllowed } from '../allowance.js';
import { caseName, type FaultCase } from '../case.js';
import { type Harm, harmLabOptions, measureHarm } from '../harm.js';
import { faultCases } from '../plan.js';
import { drainQueue, labOptions } from '../run-score.js';
import { type ScoreCommandOptions, scorePlanOf } from './faults.js';

interface HarmOutcome extends FaultCase, Partial<Harm> {
  /** The error, if the case could not be run. */
  readonly failed?: string;
}

const isHarmed = ({ harmed = [] }: HarmOutcome): boolean => harmed.length > 0;

/** The one call that a declared route always gets may start the cooldown of a provider that fails on every node. */
const isOfProvider = ({ id }: FaultCase): boolean => knownFaults.some((fault) => fault.id === id && fault.at === 'provider');

const isWrong = (outcome: HarmOutcome): boolean => outcome.failed !== undefined || (isHarmed(outcome) && !isOfProvider(outcome));

function lineOf(outcome: HarmOutcome): string {
  const result = outcome.failed ?? (isHarmed(outcome) ? outcome.harmed?.join('; ') : `${outcome.worked} calls work as before`);
  return `${isWrong(outcome) ? '✗' : '✓'} ${caseName({ ...outcome, drawn: {} })}: ${result}\n`;
}

/** Implements `--harm`. @returns 1 if more cases than allowed did not run, or took a working route down */
export async function scoreHarm(options: ScoreCommandOptions): Promise<number> {
  const plan = scorePlanOf(options);
  const queue = [...faultCases(plan)];
  const total = queue.length;
  const outcomes: HarmOutcome[] = [];
  using interrupt = onInterrupt(stderr);
  async function runWorker(): Promise<void> {
    await using labs = new ReusableLab(harmLabOptions(labOptions(plan)));
    await drainQueue(queue, interrupt.signal, async (fault) => {
      const measure = async (): Promise<HarmOutcome> => ({ ...fault, ...(await measureHarm(await labs.get(), fault, plan.records)) });
      const outcome = await measure().catch((error: unknown): HarmOutcome => ({ ...fault, failed: String(error) }));
      if (outcome.failed !== undefined) await labs.drop();
      stderr.write(`score: ${outcomes.push(outcome)}/${total} ${lineOf(outcome)}`);
    });
  }
  await Promise.all(Array.from({ length: plan.jobs }, runWorker));
  const harmed = outcomes.filter(isHarmed);
  const totals = { faults: outcomes.length, harmed: harmed.length, ofProviders: harmed.filter(isOfProvider).length };
  const summary = `a working route was down after ${totals.harmed} of ${plural(totals.faults, 'fault')}; in ${totals.ofProviders} of them a provider fails on every node\n`;
  const document = { version: 1, seed: plan.seed, totals, faults: outcomes };
  stdout.write(options.json ? `${JSON.stringify(document, null, 2)}\n` : outcomes.filter(isWrong).map(lineOf).join('') + summary);
  const misses = outcomes.filter(isWrong).map((fault) => ({ fault }));
  return outcomes.length === total && isAllowed(misses, options) ? 0 : 1;
}
