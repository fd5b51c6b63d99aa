import { allChecks } from '../../checks/registry.js';
import { contractOf } from '../../contracts/registry.js';
import { judgeCase } from '../../engine/judge-case.js';
import type { Judging } from '../../engine/judging.js';
import { replayRounds } from '../../engine/replay-rounds.js';
import { judgeRecord } from '../../judge/judge.js';
import { memoizePerObject } from '../../model/once.js';
import type { ProbeRequest } from '../../model/probe-request.js';
import type { TestCase } from '../../model/test-case.js';
import type { RunRecord } from '../../record/events.js';

export const isBuiltIn = ({ check }: Pick<TestCase, 'check'>): boolean => allChecks.some(({ id }) => id === check);

function* collectKeys(judging: Judging<unknown>, keys: Set<string>): Judging<void> {
  let step = judging.next();
  while (step.done !== true) {
    for (const { key } of step.value) keys.add(key);
    step = judging.next(yield step.value);
  }
}

/** Leaves out the requests of custom checks. A record does not say which check sent a request, so the built-in ones are replayed. */
export const builtInRequests = memoizePerObject((run: RunRecord): ReadonlySet<ProbeRequest> => {
  const { planned, observations } = run;
  if (planned === undefined || planned.cells.every(isBuiltIn)) return new Set(observations.map(({ question }) => question));
  const { ctx, cases } = judgeRecord(run, allChecks, contractOf);
  const keys = new Set<string>();
  const replays = allChecks.flatMap((check) => {
    const testCases = cases.filter(({ test }) => test.check === check.id);
    return testCases.map(({ test }) => collectKeys(judgeCase(check, test, ctx), keys));
  });
  replayRounds(replays, observations);
  // Round 0 detects the release, before any check runs.
  const builtIn = observations.filter(({ question, round }) => round === 0 || question.step !== undefined || keys.has(question.key));
  return new Set(builtIn.map(({ question }) => question));
});
