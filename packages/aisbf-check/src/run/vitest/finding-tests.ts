import { groupBy } from 'es-toolkit';
import { failsRun } from '../../diagnose/policy/exit-code.js';
import type { Finding } from '../../model/finding.js';
import { fingerprintOf } from '../../model/fingerprint.js';
import { runnable } from '../../model/runnable.js';
import type { Assessment } from '../../report/assessment.js';
import { renderFinding, waivedText } from '../../report/finding-text.js';
import { styleOf } from '../../report/style.js';
import { terminalText } from '../../report/terminal-text.js';
import { findingDetails } from './allure-details.js';
import type { OutcomeOptions } from './case-outcomes.js';
import type { FindingTest, TestOutcome } from './test-outcome.js';

const TEXT_WIDTH = 100;

/** A finding that would fail the gate fails its test. A warning or a waived finding skips it. */
function outcomeOf(finding: Finding, record: string | null, failOn: OutcomeOptions['failOn']): TestOutcome {
  if (failsRun(finding, failOn))
    return {
      state: 'failed',
      message: terminalText(runnable(renderFinding(finding, { style: styleOf(false), width: TEXT_WIDTH, record }))),
    };
  const reason = finding.waived === null ? `warning: ${runnable(finding.firstCheck)}` : `waived ${waivedText(finding.waived)}`;
  return { state: 'skipped', message: terminalText(reason) };
}

/** Returns one Vitest test for each finding of a run. */
export function findingTests({ view, document, causes }: Assessment, failOn: OutcomeOptions['failOn']): readonly FindingTest[] {
  const notPassed = view.cells.filter(({ verdict }) => verdict.status !== 'pass' && verdict.status !== 'not-applicable');
  const explained = notPassed.flatMap(({ id }) => (causes.get(id) ?? []).map((finding) => ({ id, finding })));
  // A baseline replaces the findings of the document with copies, so they cannot be compared by identity.
  const byFinding = groupBy(explained, ({ finding }) => fingerprintOf(finding));
  return document.findings.map((finding) => ({
    name: terminalText(`finding: ${finding.title}`),
    outcome: { ...outcomeOf(finding, document.record, failOn), allure: findingDetails(finding, document.cluster) },
    cases: byFinding[fingerprintOf(finding)]?.map(({ id }) => id) ?? [],
  }));
}
