import type { CheckContext } from '../../checks/core/check.js';
import { contextAgain, judgeAgain } from '../../checks/core/judge-again.js';
import { type CaseId, caseId } from '../../model/case-id.js';
import type { TestResult } from '../../model/test-result.js';
import type { Repeated, RunRecord } from '../../record/events.js';
import { MAX_REPEATED_REQUESTS } from '../plan.js';
import type { Session } from '../session.js';
import type { PlannedCase } from './collect-probes.js';
import { sendAll } from './scheduler.js';

/**
 * Chooses the test cases to run again, from the record so far. An empty list ends the repeats.
 * @param results the first result of every test case
 * @param mostRequests how many requests the chosen test cases may send in total
 */
export type ChooseRepeats = (soFar: RunRecord, results: ReadonlyMap<CaseId, TestResult>, mostRequests: number) => readonly CaseId[];

/**
 * Runs test cases again to decide between competing explanations, until `choose` returns none or the request limit is used up.
 *
 * @param events the run's first events
 * @returns why the run ended early, if it did
 */
export async function repeatCases(
  session: Session,
  planned: readonly PlannedCase[],
  ctx: CheckContext,
  events: Pick<RunRecord, 'started' | 'decided' | 'planned'>,
  choose: (soFar: RunRecord, mostRequests: number) => readonly CaseId[],
): Promise<string | undefined> {
  const repeated: Repeated[] = [];
  let remainingRequests = MAX_REPEATED_REQUESTS;
  for (let nth = 2; remainingRequests > 0 && !session.signal.aborted; nth += 1) {
    const wanted = new Set(choose({ ...events, repeated, observations: [...session.seen.all()] }, remainingRequests));
    const cases = planned.filter(({ cell }) => wanted.has(caseId(cell)));
    if (cases.length === 0) return undefined;
    const event: Repeated = { type: 'repeated', nth, cells: cases.map(({ cell }) => caseId(cell)) };
    repeated.push(event);
    session.emit(event);
    const repeatContext = contextAgain(ctx, nth);
    remainingRequests -= cases.reduce((sum, { check, cell }) => sum + Math.max(1, check.worstCase(cell, repeatContext).requests), 0);
    const stopped = await sendAll(session, cases, ({ check, cell }) => judgeAgain(check, cell, repeatContext, nth));
    if (stopped !== undefined) return stopped;
  }
  return undefined;
}
