import type { JudgedCase } from '../judge/run-view.js';
import type { Finding } from '../model/finding.js';
import { fingerprintOf } from '../model/fingerprint.js';
import type { Severity } from '../model/test-case.js';
import type { Assessment } from '../report/assessment.js';
import { restatesFailure } from '../report/folded-findings.js';
import { failsRun } from '../verdict/exit-code.js';

/** Returns the fingerprint of the finding that a failed test shows as its cause. */
export type OwnCause = (judged: JudgedCase) => string | undefined;

/** A test that involves two broken nodes may be explained by the findings of both. Its own cause suspects what it tests. */
export function ownCauseIn({ causes, document }: Assessment, failOn: Severity | undefined): OwnCause {
  const failing = new Set(document.findings.filter((finding) => failsRun(finding, failOn) && !restatesFailure(finding)).map(fingerprintOf));
  return ({ id, factors }) => {
    const findings = (causes.get(id) ?? []).filter((finding) => failing.has(fingerprintOf(finding)));
    const targets = new Map(Object.entries(factors));
    const suspectsTarget = ({ culprits }: Finding): boolean => culprits.some(({ factor, level }) => targets.get(factor) === level);
    const cause = findings.find(suspectsTarget) ?? findings[0];
    return cause && fingerprintOf(cause);
  };
}
