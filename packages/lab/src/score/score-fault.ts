import { findFault } from '../faults/find-fault.js';
import { withFaults } from '../faults/with-faults.js';
import type { Lab } from '../lab.js';
import { omitUndefined } from '../omit-undefined.js';
import { seededRandom } from '../spec/seeded-random.js';
import type { FaultCase, FaultOutcome } from './case.js';
import { diagnoseLab } from './diagnose-lab.js';
import { judgeFault } from './judge-fault.js';
import type { ScoreOptions } from './plan.js';
import { storeFault } from './stored-faults.js';

/** The initial outcome of a fault case, in which no step has succeeded yet. */
const NOTHING_SUCCEEDED = {
  // Whether the fault took effect.
  inForce: false,
  // Whether there was a finding, and which of its aspects were correct.
  detected: false,
  culprit: false,
  layer: false,
  fix: false,
  symptom: false,
  exitCode: false,
  // Whether the fault was gone after the revert.
  healed: false,
  // The number of false positives.
  falseBlame: 0,
  // The values of the fault's numeric parameters.
  drawn: {},
  // The titles of the findings.
  found: [],
} as const;

const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

/** Returns the outcome of a fault case that could not be run. */
export const notRunFaultOutcome = (fault: FaultCase, error: unknown): FaultOutcome => ({
  ...fault,
  ...NOTHING_SUCCEEDED,
  failed: messageOf(error),
  seconds: 0,
});

/**
 * Injects a fault into a running lab, runs the diagnosis, compares it with what is expected, and reverts the fault. Never rejects.
 *
 * @param records the folder for the run record; by default none is written
 * @param otherClients background traffic during the diagnosis, in requests per second
 * @param completions the most chat completions that the diagnosis may request; by default there is no limit
 */
export async function scoreFault(
  lab: Lab,
  fault: FaultCase,
  { records, otherClients = 0, completions }: Partial<Pick<ScoreOptions, 'records' | 'otherClients' | 'completions'>> = {},
): Promise<FaultOutcome> {
  const { id, place: target, seed, size } = fault;
  const startedAt = performance.now();
  const seconds = (): number => Math.round((performance.now() - startedAt) / 100) / 10;
  const request = target === '' ? { id } : { id, place: target };
  const { fault: definition } = findFault(request, lab.spec);
  const random = seed === undefined ? undefined : seededRandom(seed);
  // This binds the fault to its target, and picks the values of its numeric parameters.
  const targeted = definition.on(lab, target, random);
  const faultCase = { id, place: target, ...omitUndefined({ size }) };
  let outcome: FaultOutcome = { ...faultCase, ...NOTHING_SUCCEEDED, drawn: targeted.drawn, failed: null, seconds: 0 };
  try {
    // `withFaults` injects the fault before the callback and reverts it afterwards. It throws if either step has no effect.
    await withFaults([targeted], async () => {
      const record = records === undefined ? undefined : await storeFault(records, fault, targeted.expected);
      const document = await diagnoseLab(lab, { record, otherClients, completions });
      outcome = { ...outcome, ...judgeFault(document, targeted.expected), inForce: true };
    });
    return { ...outcome, healed: true, seconds: seconds() };
  } catch (error) {
    return { ...outcome, failed: messageOf(error), seconds: seconds() };
  }
}
