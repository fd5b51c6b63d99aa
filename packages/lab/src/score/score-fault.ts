import { findFault } from '../faults/find-fault.js';
import { withFaults } from '../faults/with-faults.js';
import type { Lab } from '../lab.js';
import { omitUndefined } from '../omit-undefined.js';
import { seededRandom } from '../spec/seeded-random.js';
import type { FaultCase, FaultOutcome } from './case.js';
import { diagnoseLab } from './diagnose-lab.js';
import { judgeFault } from './judge-fault.js';
import { keepFault } from './kept-faults.js';
import type { ScoreOptions } from './plan.js';

const NOTHING = {
  inForce: false,
  detected: false,
  culprit: false,
  layer: false,
  fix: false,
  symptom: false,
  exitCode: false,
  healed: false,
  falseBlame: 0,
  drawn: {},
  found: [],
} as const;

const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

/** A fault that could not be tried at all. */
export const notTried = (fault: FaultCase, error: unknown): FaultOutcome => ({
  ...fault,
  ...NOTHING,
  failed: messageOf(error),
  seconds: 0,
});

/**
 * Injects a fault into a running lab, runs the diagnosis, compares it with what is expected, and reverts the fault. Never rejects.
 *
 * @param records the folder that keeps the run record; left out: none is kept
 * @param otherClients requests a second that they send during the diagnosis
 * @param completions the budget of the diagnosis; left out: none
 */
export async function scoreFault(
  lab: Lab,
  fault: FaultCase,
  { records, otherClients = 0, completions }: Partial<Pick<ScoreOptions, 'records' | 'otherClients' | 'completions'>> = {},
): Promise<FaultOutcome> {
  const { id, place: target, seed, size } = fault;
  const since = performance.now();
  const seconds = (): number => Math.round((performance.now() - since) / 100) / 10;
  const targeted = findFault({ id, ...(target === '' ? {} : { place: target }) }, lab.spec).fault.on(
    lab,
    target,
    seed === undefined ? undefined : seededRandom(seed),
  );
  const of = { id, place: target, ...omitUndefined({ size }) };
  let outcome: FaultOutcome = { ...of, ...NOTHING, drawn: targeted.drawn, failed: null, seconds: 0 };
  try {
    await withFaults([targeted], async () => {
      const record = records === undefined ? undefined : await keepFault(records, fault, targeted.expected);
      const document = await diagnoseLab(lab, { record, otherClients, completions });
      outcome = { ...outcome, ...judgeFault(document, targeted.expected), inForce: true };
    });
    return { ...outcome, healed: true, seconds: seconds() };
  } catch (error) {
    return { ...outcome, failed: messageOf(error), seconds: seconds() };
  }
}
