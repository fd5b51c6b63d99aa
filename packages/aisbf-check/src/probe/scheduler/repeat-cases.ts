import type { CheckContext } from '../../checks/core/check.js';
import { contextAgain, judgeAgain } from '../../checks/core/judge-again.js';
import { type CaseId, caseId } from '../../model/case-id.js';
import type { TestResult } from '../../model/test-result.js';
import type { Repeated, RunRecord } from '../../record/events.js';
import { MAX_REPEATED } from '../plan.js';
import type { Session } from '../session.js';
import type { PlannedCase } from './collect-probes.js';
import { sendAll } from './scheduler.js';

/**
 * Names the test cases that are to be judged once more, from what the run has seen so far; none: it is enough.
 * @param verdicts of every test case, when it was judged for the first time
 * @param mostRequests so many requests may all of them together take
 */
export type ChooseRepeats = (soFar: RunRecord, results: ReadonlyMap<CaseId, TestResult>, mostRequests: number) => readonly CaseId[];

/**
 * Judges test cases again, as long as somebody names any.
 *
 * @param events the run's first events
 * @returns why it ended early
 */
export async function repeatCases(
  session: Session,
  planned: readonly PlannedCase[],
  ctx: CheckContext,
  events: Pick<RunRecord, 'started' | 'decided' | 'planned'>,
  choose: (soFar: RunRecord, mostRequests: number) => readonly CaseId[],
): Promise<string | undefined> {
  const repeated: Repeated[] = [];
  let left = MAX_REPEATED;
  for (let nth = 2; left > 0 && !session.signal.aborted; nth += 1) {
    const wanted = new Set(choose({ ...events, repeated, observations: [...session.seen.all()] }, left));
    const cases = planned.filter(({ cell }) => wanted.has(caseId(cell)));
    if (cases.length === 0) return undefined;
    const event: Repeated = { type: 'repeated', nth, cells: cases.map(({ cell }) => caseId(cell)) };
    repeated.push(event);
    session.emit(event);
    const own = contextAgain(ctx, nth);
    left -= cases.reduce((sum, { check, cell }) => sum + Math.max(1, check.worstCase(cell, own).requests), 0);
    const stopped = await sendAll(session, cases, ({ check, cell }) => judgeAgain(check, cell, own, nth));
    if (stopped !== undefined) return stopped;
  }
  return undefined;
}
