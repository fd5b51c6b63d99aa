import { sortBy } from 'es-toolkit';
import { test } from 'vitest';
import { selects } from '../../probe/plan.js';
import { terminalText } from '../../report/terminal-text.js';
import { onlyCases } from '../only-cases.js';
import { CaseOutcomes } from './case-outcomes.js';
import { defineCaseTest, defineFindingTest } from './define-tests.js';
import { expectNoFindings } from './expect-no-findings.js';
import { findingTests } from './finding-tests.js';
import type { SuiteOptions } from './options.js';
import { createRetry } from './retries.js';
import type { SuitePlan } from './suite-plan.js';
import { runFollowUp, type SuiteRun } from './suite-run.js';
import { sentenceOf } from './test-names.js';

/** Defines a Vitest test for each finding, and then one for each selected test case. Throws if the filters of a shared run select nothing. */
export function defineSuiteTests(plan: SuitePlan, run: SuiteRun, names: SuiteOptions['names']): void {
  const { view, document } = run.result;
  const { failOn } = plan.runOptions;
  const selected = view.cells.filter(({ cell, verdict }) => verdict.status !== 'not-applicable' && selects(plan.shown, cell));
  if (selected.length === 0 && plan.isShared && Object.keys(plan.shown).length > 0) {
    const reasons = document.checks.filter(({ id }) => plan.shown['check']?.includes(id)).flatMap(({ reason }) => reason ?? []);
    const why = ['the filters select no test case', ...reasons].join('; ');
    throw new Error(`Failed to define the tests: ${why}. Please change the filters or the cluster file.`);
  }
  const outcomes = new CaseOutcomes(run.result, { failOn, withAllure: true, withCodeFrame: true });
  const retry = createRetry(outcomes, (cases) =>
    runFollowUp(plan, run, (options) => ({ ...options, checks: onlyCases(plan.subject.checks, cases) })),
  );
  for (const finding of findingTests(run.result, failOn)) defineFindingTest(finding, retry);
  // Inconclusive test cases may only be skipped, which would let the suite pass.
  if (document.verdict === 'unknown') test('every required check was evaluated', () => expectNoFindings(document));
  for (const { id, cell } of sortBy(selected, [({ cell }) => plan.shown['check']?.indexOf(cell.check) ?? 0])) {
    const name = names === 'sentence' ? terminalText(sentenceOf(cell, plan.subject.cluster)) : id;
    defineCaseTest({ id, name, outcome: outcomes.outcomeOf(id) }, retry);
  }
}
