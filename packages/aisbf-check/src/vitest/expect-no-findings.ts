import { runnable } from '../model/runnable.js';
import type { Document } from '../report/document.js';
import { formatFailureCounts } from '../report/words.js';

/**
 * Asserts that a run has no findings and is not inconclusive. The error lists each finding with its evidence and what to check first. Waived
 * findings are ignored, and so are warnings.
 * @param document the JSON report of the run
 */
export function expectNoFindings(document: Document): void {
  const findings = document.findings.filter(({ waived, severity }) => waived === null && severity !== 'warning');
  const descriptions = findings.map(
    (finding) => `${finding.id}: ${finding.title}\n  ${formatFailureCounts(finding)}\n  first check: ${runnable(finding.firstCheck)}`,
  );
  if (descriptions.length > 0)
    throw new Error(
      `Expected no findings in ${document.cluster}, but there ${descriptions.length === 1 ? 'is one' : `are ${descriptions.length}`}:\n${descriptions.join('\n')}`,
    );
  if (document.verdict !== 'unknown') return;
  const unevaluated = document.checks.filter(({ verdict }) => verdict === 'unknown' || verdict === 'not-evaluated').map(({ id }) => id);
  throw new Error(`Expected no findings in ${document.cluster}, but these checks could not be evaluated: ${unevaluated.join(', ')}`);
}
