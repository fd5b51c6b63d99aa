import { LabNotStarted } from '../errors.js';
import type { TargetedFault } from '../lab.js';

/** A pause of this machine can spoil a proof that compares times, so a proof with an unexpected result is retried. */
const MAX_PROOF_ATTEMPTS = 3;

async function proveWithRetries(fault: TargetedFault, shouldBeInForce: boolean): ReturnType<TargetedFault['prove']> {
  for (let attempt = 1; ; attempt += 1) {
    const proof = await fault.prove();
    if (proof.inForce === shouldBeInForce || attempt === MAX_PROOF_ATTEMPTS) return proof;
  }
}

/**
 * Throws unless the fault's proof shows that it is active ("in force").
 * @param others faults that were injected earlier and may hide this one
 */
export async function proveInForce(fault: TargetedFault, others: readonly TargetedFault[] = []): Promise<void> {
  const { inForce, seen } = await proveWithRetries(fault, true);
  if (inForce) return;
  const advice = others.length === 0 ? 'Please report this' : `Please revert what may hide it: ${others.map(({ id }) => id).join(', ')}`;
  throw new LabNotStarted(`Failed to inject ${fault.id}: it is not in force: ${seen}. ${advice}.`);
}

async function proveAbsent(faults: readonly TargetedFault[], when: string): Promise<void> {
  for (const fault of faults) {
    const { inForce, seen } = await proveWithRetries(fault, false);
    if (inForce) throw new Error(`Failed to prove ${fault.id}: it is in force ${when}: ${seen}. Please report this.`);
  }
}

/**
 * Injects faults into a running lab, proves that they are active, runs `work`, reverts them, and proves that they are gone.
 * @param provesAbsence set it to false in a modified lab, where a proof may hold even without its fault
 */
export async function withFaults<T>(faults: readonly TargetedFault[], work: () => Promise<T>, { provesAbsence = true } = {}): Promise<T> {
  if (provesAbsence) await proveAbsent(faults, 'before it is injected');
  const toRevert: TargetedFault[] = [];
  let result: T;
  try {
    for (const fault of faults) {
      toRevert.unshift(fault);
      await fault.inject();
    }
    for (const fault of faults) await proveInForce(fault);
    result = await work();
  } finally {
    // Revert even if the lab is about to stop, because a fault's proxies and timers live in this process.
    for (const fault of toRevert) await fault.revert();
  }
  if (provesAbsence) await proveAbsent(faults, 'after it is reverted');
  return result;
}
