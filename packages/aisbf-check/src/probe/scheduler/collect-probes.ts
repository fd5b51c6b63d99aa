import type { Check } from '../../checks/core/check.js';
import { Drive } from '../../checks/core/drive.js';
import type { Judging } from '../../checks/core/judging.js';
import type { ProbeRequest } from '../../model/probe-request.js';
import type { TestCase } from '../../model/test-case.js';
import type { Session } from '../session.js';
import { wordsOf } from '../transports/error-codes.js';
import { phaseOf } from './phase.js';

/** A test case with the check it belongs to. */
export interface PlannedCase {
  readonly check: Check;
  readonly cell: TestCase;
}

/**
 * Tells again and again what all test cases wait for and nobody has answered yet, one request per key.
 * @param meanwhile only what they wait for since the last time: probes are under way, and nothing was held back
 */
export type Collect = (meanwhile?: boolean) => readonly ProbeRequest[];

/**
 * Begins to judge all test cases. A check that throws asks nothing more and is named in the run's problems.
 * @param judge makes the work that judges one of them
 */
export function collector(
  session: Pick<Session, 'seen' | 'problem'>,
  planned: readonly PlannedCase[],
  judge: (planned: PlannedCase) => Judging<unknown>,
): Collect {
  const drive = new Drive();
  const owners = new Map<Judging<unknown>, Check>();
  const failed = (check: Check | undefined, error: unknown): void =>
    session.problem(
      `Failed to build the probes of ${check?.id ?? 'a check'}: ${wordsOf(error)}. Please report this as a defect of that check.`,
    );
  for (const one of planned) {
    const { check } = one;
    try {
      const work = judge(one);
      owners.set(work, check);
      drive.add(work);
    } catch (error) {
      failed(check, error);
    }
  }
  const lost = (work: Judging<unknown>, error: unknown): void => failed(owners.get(work), error);
  return (meanwhile = false) => (meanwhile ? drive.advanceMeanwhile(session.seen.look(), lost) : drive.advance(session.seen.look(), lost));
}

/** Those of the lowest phase among them. */
export function lowestPhase(requests: readonly ProbeRequest[]): readonly ProbeRequest[] {
  const phased = requests.map((request) => ({ question: request, phase: phaseOf(request) }));
  const lowest = phased.reduce((least, { phase }) => Math.min(least, phase), Number.POSITIVE_INFINITY);
  return phased.filter(({ phase }) => phase === lowest).map(({ question: request }) => request);
}
