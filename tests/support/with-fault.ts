import { expect } from 'vitest';
import { findFault } from '../../packages/lab/src/faults/find-fault.js';
import { withFaults } from '../../packages/lab/src/faults/with-faults.js';
import type { Expected, Lab, TargetedFault } from '../../packages/lab/src/lab.js';
import { judgeFault } from '../../packages/lab/src/score/judge-fault.js';
import { diagnoseLab } from '../diagnosis/clusters/diagnose-lab.js';

/** Does the work while the fault `ID[:TARGET]` is in force. */
export function withFault<T>(lab: Lab, name: string, work: () => Promise<T>): Promise<T> {
  const { fault, place } = findFault(name, lab.spec);
  return withFaults([fault.on(lab, place)], work, { provesAbsence: false });
}

const RIGHT = { detected: true, culprit: true, layer: true, fix: true, symptom: true, exitCode: true, falseBlame: 0 };

/** The diagnosis has that finding and no other, by the same comparison as `aisbf-check score`. */
export async function expectFound(lab: Lab, expected: Expected): Promise<void> {
  const { found, ...judged } = judgeFault(await diagnoseLab(lab), expected);
  expect(judged, `expected ${JSON.stringify(expected)}, found: ${found.join('; ')}`).toEqual(RIGHT);
}

/** Injects, proves, diagnoses, compares, reverts and proves. */
export const expectDiagnosed = (lab: Lab, fault: TargetedFault): Promise<void> =>
  withFaults([fault], () => expectFound(lab, fault.expected));
