import type { Check } from '../engine/check.js';
import { casesOfCheck, dataString, isConclusive, mapByKnownKey } from '../judge/result-queries.js';
import type { JudgedCase, RunView } from '../judge/run-view.js';
import { memoizePerObject } from '../model/once.js';

/** The cluster file says that this identity does not call the route, or that this node gets no traffic. */
const RULED_OUT = ['not-a-caller', 'standby'];

const lacksResult = (check: Check, judged: JudgedCase): boolean =>
  !isConclusive(judged) && !RULED_OUT.includes(dataString(judged, 'because') ?? '') && check.isBeyondTitle?.(judged.test) !== true;

function reasonOf(view: RunView, check: Check): string | undefined {
  const testCases = casesOfCheck(view, check.id);
  const byReason = mapByKnownKey(
    testCases.filter((judged) => lacksResult(check, judged)),
    ({ result }) => result.reason,
  );
  const [commonest] = [...byReason].sort(([, a], [, b]) => b.length - a.length);
  if (commonest !== undefined) return commonest[0];
  const leftOut = view.record.planned?.leftOut?.filter((test) => test.check === check.id) ?? [];
  if (leftOut.length > 0) return `--quick skipped ${leftOut.length} of its tests`;
  return testCases.length === 0 ? undefined : check.untested?.(view.ctx);
}

const reasonsOf = memoizePerObject((_view: RunView) => new Map<string, string | undefined>());

/** Returns why the test cases that passed do not prove the whole title of a check, with what to add if that is known. */
export function whyTitleIsUnproven(view: RunView, check: Check): string | undefined {
  const reasons = reasonsOf(view);
  if (!reasons.has(check.id)) reasons.set(check.id, reasonOf(view, check));
  return reasons.get(check.id);
}

/** Like {@link whyTitleIsUnproven}, but only for a check that a report of its test cases would show as wholly passed. */
export function hiddenGapOf(view: RunView, check: Check): string | undefined {
  const shown = casesOfCheck(view, check.id).filter(({ result }) => result.status !== 'not-applicable');
  const looksPassed = shown.length > 0 && shown.every(({ result }) => result.status === 'pass');
  return looksPassed ? whyTitleIsUnproven(view, check) : undefined;
}
