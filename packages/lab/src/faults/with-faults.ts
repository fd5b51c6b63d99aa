import type { TargetedFault } from '../model/lab.js';
import { LabNotStarted } from '../support/errors.js';

/** A proof with an unexpected result is retried, because a brief stall of this machine can spoil a proof that compares times. */
const MAX_PROOF_ATTEMPTS = 3;

async function proveWithRetries(fault: TargetedFault, shouldBeActive: boolean): Promise<{ isActive: boolean; observed: string }> {
  for (let attempt = 1; ; attempt += 1) {
    const { inForce, seen } = await fault.prove();
    if (inForce === shouldBeActive || attempt === MAX_PROOF_ATTEMPTS) return { isActive: inForce, observed: seen };
  }
}

/** @param earlierFaults faults that are already injected and may hide this fault */
export async function assertFaultIsActive(fault: TargetedFault, earlierFaults: readonly TargetedFault[] = []): Promise<void> {
  const earlierIds = earlierFaults.map(({ id }) => id);
  const advice = earlierIds.length === 0 ? 'Please report this' : `Please revert ${earlierIds.join(', ')}, which may hide it`;
  const { isActive, observed } = await proveWithRetries(fault, true).catch((cause: unknown) => {
    if (earlierIds.length === 0) throw cause;
    throw new LabNotStarted(`Failed to inject ${fault.id}: its proof ended with ${String(cause)}. ${advice}.`, { cause });
  });
  if (!isActive) throw new LabNotStarted(`Failed to inject ${fault.id}: it is not in force (${observed}). ${advice}.`);
}

/** `when` completes the error message, e.g. "before it is injected". */
async function proveAbsent(faults: readonly TargetedFault[], when: string): Promise<void> {
  for (const fault of faults) {
    const { isActive, observed } = await proveWithRetries(fault, false);
    if (isActive) {
      throw new Error(`Failed to confirm that the lab is free of ${fault.id}: it is in force ${when} (${observed}). Please report this.`);
    }
  }
}

/**
 * Injects faults into a running lab, proves that they are active, runs `work`, reverts them, and proves that they are gone.
 * @param options `provesAbsence: false` skips the proofs that the faults are absent before and after. Use it in a lab with an unusual
 * configuration, where a proof may succeed even without its fault.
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
    for (const fault of faults) await assertFaultIsActive(fault);
    result = await work();
  } finally {
    // Revert even if the lab is about to stop, because a fault's proxies and timers live in this process.
    for (const fault of toRevert) await fault.revert();
  }
  if (provesAbsence) await proveAbsent(faults, 'after it is reverted');
  return result;
}
