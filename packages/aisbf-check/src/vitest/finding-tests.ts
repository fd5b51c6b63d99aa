import { groupBy } from 'es-toolkit';
import { safeRerunCommand } from '../diagnose/phrases/safe-commands.js';
import type { CaseId } from '../model/case-id.js';
import type { Finding } from '../model/finding.js';
import { fingerprintOf } from '../model/fingerprint.js';
import { runnable } from '../model/runnable.js';
import { differencesFor } from '../report/differences/run-differences.js';
import { renderFinding, waivedText } from '../report/finding-text.js';
import { MAX_SHORT_COMMAND_LENGTH } from '../report/repeat.js';
import { styleOf } from '../report/style.js';
import { terminalText } from '../report/terminal-text.js';
import { failsRun } from '../verdict/exit-code.js';
import { findingDetails } from './allure-details.js';
import type { CaseOutcomes } from './case-outcomes.js';
import { blockOfFinding } from './error-blocks.js';
import type { FindingTest, TestOutcome } from './test-outcome.js';

const TEXT_WIDTH = 100;
const USE_COLOR = false;

/** The finding `spec-fails` only restates a failed test. With that test's error, Vitest prints both in one block. */
function sharedOutcome({ id }: Finding, cases: readonly CaseId[], outcomes: CaseOutcomes): TestOutcome | undefined {
  const failedCase = id === 'spec-fails' ? cases.find((testCase) => outcomes.resultOf(testCase)?.status === 'fail') : undefined;
  const outcome = failedCase === undefined ? undefined : outcomes.outcomeOf(failedCase);
  return outcome?.state === 'failed' ? { ...outcome, durationMs: undefined } : undefined;
}

function outcomeOf(finding: Finding, cases: readonly CaseId[], outcomes: CaseOutcomes): TestOutcome {
  const { view, document } = outcomes.assessment;
  if (failsRun(finding, outcomes.options.failOn)) {
    const next = finding.next.length > MAX_SHORT_COMMAND_LENGTH ? (safeRerunCommand(view, {}) ?? '') : finding.next;
    const differences = differencesFor(document, finding);
    const text = renderFinding(
      { ...finding, next },
      {
        style: styleOf(USE_COLOR),
        width: TEXT_WIDTH,
        record: document.record,
        labConfig: document.labConfig,
        labFaults: document.labFaults,
        differences,
      },
    );
    return (
      sharedOutcome(finding, cases, outcomes) ?? { state: 'failed', message: terminalText(runnable(text)), block: blockOfFinding(finding) }
    );
  }
  const advice = finding.id === 'spec-unclear' ? finding.evidence.facts.join('; ') : runnable(finding.firstCheck);
  const reason = finding.waived === null ? `warning: ${advice}` : `waived ${waivedText(finding.waived)}`;
  return { state: 'skipped', message: terminalText(reason) };
}

export function findingTests(outcomes: CaseOutcomes): readonly FindingTest[] {
  const { view, document, causes } = outcomes.assessment;
  const notPassed = view.cases.filter(({ result: { status } }) => status !== 'pass' && status !== 'not-applicable');
  const explained = notPassed.flatMap(({ id }) => (causes.get(id) ?? []).map((finding) => ({ id, finding })));
  // Findings are matched by fingerprint, because `document.findings` may hold copies of the objects in `causes`.
  const byFinding = groupBy(explained, ({ finding }) => fingerprintOf(finding));
  return document.findings.map((finding) => {
    const cases = byFinding[fingerprintOf(finding)]?.map(({ id }) => id) ?? [];
    const outcome = { ...outcomeOf(finding, cases, outcomes), allure: findingDetails(finding, document.cluster) };
    return { name: terminalText(`finding: ${finding.title}`), outcome, cases, specs: finding.specs };
  });
}
