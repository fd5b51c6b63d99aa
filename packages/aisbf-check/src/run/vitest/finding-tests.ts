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
const USE_COLOR = false;

function outcomeOf(finding: Finding, recordPath: string | null, failOn: OutcomeOptions['failOn']): TestOutcome {
  if (failsRun(finding, failOn)) {
    const text = renderFinding(finding, { style: styleOf(USE_COLOR), width: TEXT_WIDTH, record: recordPath });
    return { state: 'failed', message: terminalText(runnable(text)) };
  }
  const advice = finding.id === 'spec-unclear' ? finding.evidence.facts.join('; ') : runnable(finding.firstCheck);
  const reason = finding.waived === null ? `warning: ${advice}` : `waived ${waivedText(finding.waived)}`;
  return { state: 'skipped', message: terminalText(reason) };
}

export function findingTests({ view, document, causes }: Assessment, failOn: OutcomeOptions['failOn']): readonly FindingTest[] {
  const notPassed = view.cells.filter(({ verdict: { status } }) => status !== 'pass' && status !== 'not-applicable');
  const explained = notPassed.flatMap(({ id }) => (causes.get(id) ?? []).map((finding) => ({ id, finding })));
  // Findings are matched by fingerprint, because `document.findings` may hold copies of the objects in `causes`.
  const byFinding = groupBy(explained, ({ finding }) => fingerprintOf(finding));
  return document.findings.map((finding) => ({
    name: terminalText(`finding: ${finding.title}`),
    outcome: { ...outcomeOf(finding, document.record, failOn), allure: findingDetails(finding, document.cluster) },
    cases: byFinding[fingerprintOf(finding)]?.map(({ id }) => id) ?? [],
  }));
}
