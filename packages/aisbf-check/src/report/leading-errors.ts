import { uniq, uniqBy } from 'es-toolkit';
import { failsRun } from '../diagnose/policy/exit-code.js';
import { failureFact } from '../diagnose/specs/failure-facts.js';
import type { RunView } from '../judge/run-view.js';
import type { Finding } from '../model/finding.js';
import { memoizePerObject } from '../model/once.js';
import { differencesFor } from './differences/run-differences.js';
import type { Document } from './document.js';
import { adviceOf, restatesFailure } from './folded-findings.js';
import { specFailures } from './specs/spec-failures.js';

const MAX_LEADING_ERRORS = 3;

/**
 * Chooses the errors whose deciding response and first check even the shortest report shows. One cause can fail many specs, so a spec
 * with a new status or advice comes before those that repeat both.
 */
export function leadingErrors<Shown extends Finding>(findings: readonly Shown[], view: RunView): readonly Shown[] {
  const errors = findings.filter((finding) => failsRun(finding, 'error'));
  const distinct = uniqBy(errors, (error) => (restatesFailure(error) ? `${error.unmet?.[0]?.status} ${adviceOf(error, view)}` : error));
  return uniq([...distinct, ...errors]).slice(0, MAX_LEADING_ERRORS);
}

const failureFactsOf = memoizePerObject((view: RunView) => new Set(specFailures(view).flatMap(({ cases }) => cases.map(failureFact))));

/** Wrong content shows in no comparison. The line that has it becomes the quote, so that it stays when the evidence is cut. */
export function withResponseQuoted(finding: Finding, view: RunView, document: Document): Finding {
  const { evidence } = finding;
  if (evidence.quote !== undefined || differencesFor(document, finding).length > 0) return finding;
  const quote = evidence.facts.find((fact) => failureFactsOf(view).has(fact));
  return quote === undefined ? finding : { ...finding, evidence: { ...evidence, quote } };
}
