import { expect } from 'vitest';
import { findFault } from '../../packages/lab/src/faults/find-fault.js';
import { withFaults } from '../../packages/lab/src/faults/with-faults.js';
import type { Expected, Lab, TargetedFault } from '../../packages/lab/src/model/lab.js';
import { judgeFault } from '../../tools/score/judge-fault.js';
import { diagnoseLab } from '../diagnosis/clusters/diagnose-lab.js';

/** Returns the fault `ID[:TARGET]` of a lab, which is not yet injected. */
export function faultNamed(lab: Lab, name: string): TargetedFault {
  const { fault, target } = findFault(name, lab.spec);
  return fault.on(lab, target);
}

/** Runs `work` while the fault `ID[:TARGET]` is injected. */
export const withFault = <T>(lab: Lab, name: string, work: () => Promise<T>): Promise<T> =>
  withFaults([faultNamed(lab, name)], work, { provesAbsence: false });

const CORRECT_DIAGNOSIS = { detected: true, culprit: true, layer: true, fix: true, symptom: true, exitCode: true, falseBlame: 0 };

/** Asserts that the diagnosis has the expected finding and no other, with the same comparison as `tools/score`. */
async function expectFound(lab: Lab, expected: Expected): Promise<void> {
  const { found, ...judged } = judgeFault(await diagnoseLab(lab), expected);
  expect(judged, `expected ${JSON.stringify(expected)}, found: ${found.join('; ')}`).toEqual(CORRECT_DIAGNOSIS);
}

/** Injects a fault, asserts its diagnosis and reverts it. Both the injection and the revert are proven. */
export const expectDiagnosed = (lab: Lab, fault: TargetedFault): Promise<void> =>
  withFaults([fault], () => expectFound(lab, fault.expected));
