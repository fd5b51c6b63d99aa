import { sortBy } from 'es-toolkit';
import { test } from 'vitest';
import { SPECS_CHECK } from '../model/spec.js';
import { terminalText } from '../report/terminal-text.js';
import { settleAssessment } from '../run/assess.js';
import { isCaseSelected } from '../runner/plan.js';
import { specOf } from '../specs/spec-of.js';
import { CaseOutcomes } from './case-outcomes.js';
import { defineCaseTest, defineFindingTest } from './define-tests.js';
import { expectNoFindings } from './expect-no-findings.js';
import { findingTests } from './finding-tests.js';
import type { SuiteOptions } from './options.js';
import { remarkNotices } from './remark-notices.js';
import { createRetry } from './retries.js';
import { nothingSentTests, skippedSpecNotices } from './skipped-specs.js';
import type { SuitePlan } from './suite-plan.js';
import { runRetry, type SuiteRun } from './suite-run.js';
import { readableCaseName } from './test-names.js';

/** @throws if all test files share the run, and the filters of this file select nothing */
export function defineSuiteTests(plan: SuitePlan, run: SuiteRun, namingStyle: SuiteOptions['names']): void {
  const { view, document } = run.result;
  const { failOn } = plan.runOptions;
  const { filters } = plan;
  const selected = view.cases.filter(({ test, result }) => result.status !== 'not-applicable' && isCaseSelected(filters, test));
  const isFilteredSharedRun = plan.isShared && Object.keys(filters).length > 0;
  if (isFilteredSharedRun && selected.length === 0) {
    // A check that did not run has a reason, which may explain why nothing is selected.
    const selectedChecks = document.checks.filter(({ id }) => filters['check']?.includes(id));
    const reasons = selectedChecks.flatMap(({ reason }) => reason ?? []);
    const why = ['the filters select no test', ...reasons].join('; ');
    throw new Error(`Failed to define the tests: ${why}. Please change the filters or the cluster file.`);
  }
  const mustRunOneOf = selected.some(({ test }) => test.check === SPECS_CHECK) ? new Set(selected.map(({ id }) => id)) : undefined;
  const outcomes = new CaseOutcomes(run.result, { failOn, withAllure: true, withCodeFrame: true, failsOptionalChecks: true, mustRunOneOf });
  const retry = createRetry(outcomes, (cases) => runRetry(plan, run, cases));
  for (const finding of findingTests(outcomes)) defineFindingTest(finding, retry);
  // An inconclusive run may have only passed and skipped tests. This extra test makes the suite fail in that case.
  // A test that lacks `spends` fails by itself, and only in the files that select it.
  const isInconclusive = document.verdict === 'unknown' && settleAssessment(run.result, { failOn, mayOnlyRead: true }).exitCode === 2;
  if (isInconclusive) test('every required check was evaluated', () => expectNoFindings(document));
  for (const notice of skippedSpecNotices(selected, outcomes)) process.stderr.write(`${notice}\n`);
  for (const notice of remarkNotices(run.result)) process.stderr.write(`${notice}\n`);
  for (const failing of nothingSentTests(outcomes)) defineFindingTest(failing, retry);
  const ordered = sortBy(selected, [({ test }) => filters['check']?.indexOf(test.check) ?? 0]);
  for (const { id, test } of ordered) {
    const name = namingStyle === 'sentence' ? terminalText(readableCaseName(test, plan.subject.cluster)) : id;
    defineCaseTest({ id, name, tags: specOf(view.ctx.cluster, test)?.tags, outcome: outcomes.outcomeOf(id) }, retry);
  }
}
