import { findFault } from '../../packages/lab/src/faults/find-fault.js';
import { withFaults } from '../../packages/lab/src/faults/with-faults.js';
import type { Lab } from '../../packages/lab/src/model/lab.js';
import { omitUndefined } from '../../packages/lab/src/support/omit-undefined.js';
import { seededRandom } from '../../packages/lab/src/topology/seeded-random.js';
import type { FaultCase, FaultOutcome } from './case.js';
import { diagnoseLab } from './diagnose-lab.js';
import { judgeFault } from './judge-fault.js';
import type { ScoreOptions } from './plan.js';
import { storeFault } from './stored-faults.js';

const NOTHING_SUCCEEDED = {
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

export const notRunFaultOutcome = (fault: FaultCase, error: unknown): FaultOutcome => ({
  ...fault,
  ...NOTHING_SUCCEEDED,
  failed: messageOf(error),
  seconds: 0,
});

/** Never rejects. `otherClients` is in requests per second. */
export async function scoreFault(
  lab: Lab,
  fault: FaultCase,
  { records, otherClients = 0, completions }: Partial<Pick<ScoreOptions, 'records' | 'otherClients' | 'completions'>> = {},
): Promise<FaultOutcome> {
  const { id, place, seed, size } = fault;
  const startedAt = performance.now();
  const seconds = (): number => Math.round((performance.now() - startedAt) / 100) / 10;
  const request = place === '' ? { id } : { id, place };
  const definition = findFault(request, lab.spec).fault;
  const random = seed === undefined ? undefined : seededRandom(seed);
  const targeted = definition.on(lab, place, random);
  const faultCase = { id, place, ...omitUndefined({ size }) };
  let outcome: FaultOutcome = { ...faultCase, ...NOTHING_SUCCEEDED, drawn: targeted.drawn, failed: null, seconds: 0 };
  try {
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
