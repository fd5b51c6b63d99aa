import type { CheckContext } from '../../engine/check.js';
import { contextForRepetition, judgeAgain } from '../../engine/judge-again.js';
import { type CaseId, caseId } from '../../model/case-id.js';
import type { TestResult } from '../../model/test-result.js';
import type { Repeated, Repetition, RunRecord } from '../../record/events.js';
import { MAX_REPEATED_REQUESTS } from '../plan.js';
import type { Session } from '../session.js';
import type { PlannedCase } from './collect-probes.js';
import { sendAll } from './scheduler.js';

/**
 * Chooses the test cases to run again, based on the run record so far. Undefined ends the repeats.
 * @param results the first result of every test case
 * @param maxRequests how many requests the chosen test cases may send in total
 */
export type ChooseRepeats = (
  recordSoFar: RunRecord,
  results: ReadonlyMap<CaseId, TestResult>,
  maxRequests: number,
) => Repetition | undefined;

/** Runs test cases again whose results could have several causes. Returns why the run ended early, if it did. */
export async function repeatCases(
  session: Session,
  planned: readonly PlannedCase[],
  ctx: CheckContext,
  events: Pick<RunRecord, 'started' | 'decided' | 'planned'>,
  choose: (recordSoFar: RunRecord, maxRequests: number) => Repetition | undefined,
): Promise<string | undefined> {
  const repeated: Repeated[] = [];
  let remainingRequests = MAX_REPEATED_REQUESTS;
  for (let attempt = 2; remainingRequests > 0 && !session.signal.aborted; attempt += 1) {
    const recordSoFar = { ...events, repeated, observations: [...session.responses.all()] };
    const repetition = choose(recordSoFar, remainingRequests);
    const wantedIds = new Set(repetition?.cells);
    const cases = planned.filter(({ test }) => wantedIds.has(caseId(test)));
    if (cases.length === 0) return undefined;
    const caseIds = cases.map(({ test }) => caseId(test));
    const event: Repeated = { type: 'repeated', nth: attempt, ...repetition, cells: caseIds };
    repeated.push(event);
    session.emit(event);
    // Each attempt has its own context, so that its probes differ from the earlier ones.
    const repeatContext = contextForRepetition(ctx, attempt, event.unchanged);
    const sentBefore = session.budget.spent.requests;
    const rerunTestCase = ({ check, test }: PlannedCase) => judgeAgain(check, test, repeatContext, attempt);
    const stopReason = await sendAll(session, cases, rerunTestCase);
    if (stopReason !== undefined) return stopReason;
    // Charging at least 1 request for each test case makes sure that the loop ends.
    remainingRequests -= Math.max(cases.length, session.budget.spent.requests - sentBefore);
  }
  return undefined;
}
