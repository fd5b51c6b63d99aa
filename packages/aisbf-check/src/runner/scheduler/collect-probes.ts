import type { Check } from '../../engine/check.js';
import { CheckDriver } from '../../engine/check-driver.js';
import type { Judging } from '../../engine/judging.js';
import type { ProbeRequest } from '../../model/probe-request.js';
import type { TestCase } from '../../model/test-case.js';
import type { Session } from '../session.js';
import { describeThrown } from '../transports/error-codes.js';

export interface PlannedCase {
  readonly check: Check;
  readonly test: TestCase;
}

/**
 * Resumes the test cases with the responses so far. Returns the probes that the test cases still wait for, without duplicates.
 * @param onlyNew true leaves out the probes that an earlier call returned; use it when all of those probes are in flight
 */
export type CollectProbes = (onlyNew?: boolean) => readonly ProbeRequest[];

/** A test case that throws is reported as a problem of the run, and the others continue. */
export function startTestCases(
  session: Pick<Session, 'responses' | 'problem'>,
  planned: readonly PlannedCase[],
  createGenerator: (planned: PlannedCase) => Judging<unknown>,
): CollectProbes {
  const driver = new CheckDriver();
  const checksByGenerator = new Map<Judging<unknown>, Check>();
  const reportDefect = (check: Check | undefined, error: unknown): void =>
    session.problem(
      `Failed to build the probes of ${check?.id ?? 'a check'}: ${describeThrown(error)}. Please report this as a defect of that check.`,
    );
  for (const plannedCase of planned) {
    const { check } = plannedCase;
    try {
      const generator = createGenerator(plannedCase);
      checksByGenerator.set(generator, check);
      driver.add(generator);
    } catch (error) {
      reportDefect(check, error);
    }
  }
  const onError = (generator: Judging<unknown>, error: unknown): void => reportDefect(checksByGenerator.get(generator), error);
  return (onlyNew = false) => {
    const responsesSoFar = session.responses.currentView();
    return onlyNew ? driver.advanceWhileInFlight(responsesSoFar, onError) : driver.advance(responsesSoFar, onError);
  };
}
