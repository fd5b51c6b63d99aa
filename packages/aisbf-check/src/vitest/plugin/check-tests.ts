import { rerunGateCommand } from '../../diagnose/phrases/follow-up.js';
import type { Check } from '../../engine/check.js';
import { casesOfCheck, isPassedCase } from '../../judge/result-queries.js';
import { SPECS_CHECK } from '../../model/spec.js';
import { blocksRun } from '../../model/standing.js';
import type { Inconclusive } from '../../report/inconclusive.js';
import { terminalText } from '../../report/terminal-text.js';
import { whyTitleIsUnproven } from '../../report/unproven-title.js';
import type { CaseOutcomes } from '../case-outcomes.js';
import { checkTestName } from '../test-names.js';
import type { FindingTest, TestOutcome } from '../test-outcome.js';
import { inPluginTerms } from './notices.js';

const noResult = ({ reason, hint }: Inconclusive): TestOutcome => ({
  state: 'broken',
  message: terminalText(inPluginTerms(`no result: ${reason}\n${hint}`)),
});

/** Returns a failing test for each required check without a result. Such a check may have no tests or only skipped ones. */
export const inconclusiveTests = ({ assessment: { document, view } }: CaseOutcomes): readonly FindingTest[] =>
  document.inconclusive
    .filter(({ check, testCases }) => check !== SPECS_CHECK || testCases === 0)
    .map((entry) => ({
      name: `the check ${entry.check} has a result`,
      outcome: noResult(entry),
      cases: [],
      specs: entry.check === SPECS_CHECK ? view.ctx.cluster.specs?.map(({ name }) => name) : undefined,
    }));

/** Returns a failing test if the run does not pass and no other test shows that, so that Vitest is never greener than the verdict. */
export function unshownVerdictTests({ settlement, assessment }: CaseOutcomes, runTests: readonly FindingTest[]): readonly FindingTest[] {
  const isShown =
    runTests.some(({ outcome }) => outcome.state !== 'skipped') || settlement.tests.some(({ standing }) => blocksRun(standing));
  if (settlement.exitCode === 0 || isShown) return [];
  const message = `Failed to complete the run: something required was not tested. Please run ${rerunGateCommand(assessment.view)} to see what is missing.`;
  return [{ name: 'the run has a result', outcome: { state: 'broken', message }, cases: [] }];
}

const skipped = (reason: string): TestOutcome => ({ state: 'skipped', message: terminalText(inPluginTerms(reason)) });

export const deselectedCheckTest = (check: Check): FindingTest => ({
  name: checkTestName(check),
  outcome: skipped('the filter excludes it'),
  cases: [],
});

const severalCauses = (findings: readonly FindingTest[]): TestOutcome => ({
  state: 'failed',
  message: [`${findings.length} causes, whose own tests have the details:`, ...findings.map(({ name }) => `  ${name}`)].join('\n'),
});

/** Sums up the test cases of a check in one test. It fails with the error of its finding, so that Vitest prints both in one block. */
export function checkTest(check: Check, outcomes: CaseOutcomes, findings: readonly FindingTest[]): FindingTest {
  const { view, document, standings } = outcomes.assessment;
  const testCases = casesOfCheck(view, check.id);
  const failedCases = testCases.filter(({ id }) => standings?.get(id) === 'failed');
  const failed = failedCases.map(({ id }) => id);
  const causes = new Set(failedCases.map(outcomes.causeOf));
  const gap = whyTitleIsUnproven(view, check);
  const withoutFailures: TestOutcome = gap === undefined ? { state: 'passed', message: '' } : skipped(gap);

  function outcomeOf(): TestOutcome {
    const inconclusive = document.inconclusive.find((entry) => entry.check === check.id);
    if (inconclusive !== undefined) return noResult(inconclusive);
    const explaining = findings.filter(({ outcome, cases }) => outcome.state === 'failed' && cases.some((id) => failed.includes(id)));
    const own = explaining.filter(({ outcome: { block } }) => block !== undefined && causes.has(block.id));
    if (own.length > 1) return severalCauses(own);
    const finding = own[0] ?? explaining[0];
    if (finding !== undefined) return finding.outcome;
    const decisive = failed[0] ?? testCases.find(({ result }) => result.status === 'fail')?.id;
    if (decisive !== undefined) return outcomes.outcomeOf(decisive);
    if (testCases.some(isPassedCase)) return withoutFailures;
    return skipped(document.checks.find(({ id }) => id === check.id)?.reason ?? 'it has no test');
  }

  // The Allure details of a borrowed outcome would give two tests one history.
  return { name: checkTestName(check), outcome: { ...outcomeOf(), allure: undefined }, cases: failed, afterPassedRetry: withoutFailures };
}
