import { LabNotStarted } from '../errors.js';
import type { TargetedFault } from '../lab.js';

/** A proof that compares times may meet a pause of this machine. A fault, or its absence, is still there at the next look. */
const LOOKS = 3;

async function proofOf(fault: TargetedFault, isExpected: boolean): ReturnType<TargetedFault['prove']> {
  for (let look = 1; ; look += 1) {
    const proof = await fault.prove();
    if (proof.inForce === isExpected || look === LOOKS) return proof;
  }
}

/** @param others the faults that were in force before, which may hide this one */
export async function proveInForce(fault: TargetedFault, others: readonly TargetedFault[] = []): Promise<void> {
  const { inForce, seen } = await proofOf(fault, true);
  if (inForce) return;
  const advice = others.length === 0 ? 'Please report this' : `Please revert what may hide it: ${others.map(({ id }) => id).join(', ')}`;
  throw new LabNotStarted(`Failed to inject ${fault.id}: it is not in force: ${seen}. ${advice}.`);
}

async function proveAbsent(faults: readonly TargetedFault[], when: string): Promise<void> {
  for (const fault of faults) {
    const { inForce, seen } = await proofOf(fault, false);
    if (inForce) throw new Error(`Failed to prove ${fault.id}: it is in force ${when}: ${seen}. Please report this.`);
  }
}

/**
 * Injects faults into a running lab, proves them, does the work, reverts them, and proves that they are gone.
 * @param provesAbsence false in a lab that is not the usual one, where a proof may hold without its fault
 */
export async function withFaults<T>(faults: readonly TargetedFault[], work: () => Promise<T>, { provesAbsence = true } = {}): Promise<T> {
  if (provesAbsence) await proveAbsent(faults, 'before it is injected');
  const begun: TargetedFault[] = [];
  let result: T;
  try {
    for (const fault of faults) {
      begun.unshift(fault);
      await fault.inject();
    }
    for (const fault of faults) await proveInForce(fault);
    result = await work();
  } finally {
    // Also in a lab that ends now: a fault's proxies and timers live in this process.
    for (const fault of begun) await fault.revert();
  }
  if (provesAbsence) await proveAbsent(faults, 'after it is reverted');
  return result;
}
