import type { Check } from '../../checks/core/check.js';
import { CheckDriver } from '../../checks/core/check-driver.js';
import type { Judging } from '../../checks/core/judging.js';
import type { ProbeRequest } from '../../model/probe-request.js';
import type { TestCase } from '../../model/test-case.js';
import type { Session } from '../session.js';
import { describeThrown } from '../transports/error-codes.js';

/** A test case with the check it belongs to. */
export interface PlannedCase {
  readonly check: Check;
  readonly cell: TestCase;
}

/**
 * Resumes the test cases with the responses so far, and returns the probes that they still wait for, one per key.
 * @param meanwhile true returns only probes that are new since the last call; use it when all earlier ones are in flight
 */
export type CollectProbes = (onlyNew?: boolean) => readonly ProbeRequest[];

/**
 * Starts all test cases. Each is a generator that yields the probes it needs. If one throws, it ends and is reported as a problem of the run.
 * @param judge creates the generator of one test case
 */
export function startTestCases(
  session: Pick<Session, 'seen' | 'problem'>,
  planned: readonly PlannedCase[],
  judge: (planned: PlannedCase) => Judging<unknown>,
): CollectProbes {
  const drive = new CheckDriver();
  const owners = new Map<Judging<unknown>, Check>();
  const reportDefect = (check: Check | undefined, error: unknown): void =>
    session.problem(
      `Failed to build the probes of ${check?.id ?? 'a check'}: ${describeThrown(error)}. Please report this as a defect of that check.`,
    );
  for (const plannedCase of planned) {
    const { check } = plannedCase;
    try {
      const work = judge(plannedCase);
      owners.set(work, check);
      drive.add(work);
    } catch (error) {
      reportDefect(check, error);
    }
  }
  const onError = (work: Judging<unknown>, error: unknown): void => reportDefect(owners.get(work), error);
  return (onlyNew = false) =>
    onlyNew ? drive.advanceMeanwhile(session.seen.currentView(), onError) : drive.advance(session.seen.currentView(), onError);
}
