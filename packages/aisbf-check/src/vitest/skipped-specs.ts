import { hasCode, mapByKnownKey } from '../judge/result-queries.js';
import type { JudgedCase } from '../judge/run-view.js';
import { plural } from '../model/plural.js';
import { terminalText } from '../report/terminal-text.js';
import { declaredSpecNameOf, specNameOf } from '../specs/short-forms.js';
import { isResultOwed, lacksPermission } from '../verdict/owed-tests.js';
import type { CaseOutcomes } from './case-outcomes.js';
import type { FindingTest } from './test-outcome.js';

/** Counts the skipped specs by what would run them, because Vitest's default reporter prints no reason for a skipped test. */
export function skippedSpecNotices(selected: readonly JudgedCase[], outcomes: CaseOutcomes): readonly string[] {
  const { view } = outcomes.assessment;
  const skipped = selected
    .filter((judged) => lacksPermission(judged) || hasCode(judged, 'skipped-by-spec'))
    .filter(({ test }) => declaredSpecNameOf(view.ctx.cluster, test) !== undefined)
    .filter((judged) => !isResultOwed(judged, view, outcomes.options));
  const remedyOf = (judged: JudgedCase): string =>
    lacksPermission(judged) ? `use ${outcomes.callThatAllows([judged])}` : 'remove the key skip';
  return [...mapByKnownKey(skipped, remedyOf)].map(([remedy, testCases]) => {
    const count = new Set(testCases.map(({ test }) => specNameOf(test))).size;
    return `${plural(count, 'spec')} skipped. To run ${count === 1 ? 'it' : 'them'}, ${remedy}.`;
  });
}

/** Counts the tests that each finding kept from being sent. */
export function withheldTestNotices(selected: readonly JudgedCase[], outcomes: CaseOutcomes): readonly string[] {
  const findings = selected.flatMap((judged) => outcomes.withholdingFinding(judged) ?? []);
  return [...mapByKnownKey(findings, ({ title }) => title)].map(([title, { length }]) =>
    terminalText(`${plural(length, 'test')} skipped and not sent, because of this finding: ${title}`),
  );
}

/** Returns a failing test if no selected test ran for lack of a permission. Vitest itself passes a run of only skipped tests. */
export function nothingSentTests(outcomes: CaseOutcomes): readonly FindingTest[] {
  const { forbidden } = outcomes.settlement;
  if (forbidden.length === 0) return [];
  const message = `Failed to run a spec: every selected test was skipped. Please use ${outcomes.callThatAllows(forbidden)}.`;
  return [{ name: 'at least one spec was sent', outcome: { state: 'broken', message }, cases: forbidden.map(({ id }) => id) }];
}
