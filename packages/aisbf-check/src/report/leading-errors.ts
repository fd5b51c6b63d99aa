import { uniq, uniqBy } from 'es-toolkit';
import { failureFact } from '../diagnose/specs/failure-facts.js';
import { decisiveReply } from '../diagnose/specs/replies.js';
import { failedAssertionOf, hasWrongContent } from '../diagnose/specs/wrong-replies.js';
import { mapByKnownKey } from '../judge/result-queries.js';
import type { JudgedCase, RunView } from '../judge/run-view.js';
import type { Finding } from '../model/finding.js';
import { memoizePerObject } from '../model/once.js';
import { quote } from '../specs/expect/values.js';
import { failsRun } from '../verdict/exit-code.js';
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

const failedTestsOf = (view: RunView) => specFailures(view).flatMap(({ cases }) => cases);

const failureFactsOf = memoizePerObject((view: RunView) => new Set(failedTestsOf(view).map(failureFact)));

/** The reasons of these expectations hold nothing of what the model wrote. */
const EXPECTATIONS_WITHOUT_TEXT: readonly string[] = ['finishReason', 'maxTokens'];

function lineWithReply(view: RunView, judged: JudgedCase): string {
  const lacksText = EXPECTATIONS_WITHOUT_TEXT.includes(failedAssertionOf(view, judged)?.kind ?? '');
  const text = lacksText ? decisiveReply(view, judged)?.text : undefined;
  return text === undefined ? failureFact(judged) : `${failureFact(judged)}; the reply was ${quote(text)}`;
}

const wrongRepliesByFact = memoizePerObject((view: RunView) =>
  mapByKnownKey(
    failedTestsOf(view).filter((judged) => hasWrongContent(view, judged)),
    failureFact,
  ),
);

/** Returns a line of evidence that shows a wrong reply. No comparison shows one, because it holds no text of a reply. */
export function wrongReplyIn({ evidence }: Finding, view: RunView): string | undefined {
  const [judged] = evidence.facts.flatMap((fact) => wrongRepliesByFact(view).get(fact) ?? []);
  return judged && lineWithReply(view, judged);
}

/** The line with a wrong reply, or with a response that no comparison shows, becomes the quote. So it stays when the evidence is cut. */
export function withResponseQuoted(finding: Finding, view: RunView, document: Document): Finding {
  const { evidence } = finding;
  if (evidence.quote !== undefined) return finding;
  const isCompared = differencesFor(document, finding).length > 0;
  const line = wrongReplyIn(finding, view) ?? evidence.facts.find((fact) => !isCompared && failureFactsOf(view).has(fact));
  return line === undefined ? finding : { ...finding, evidence: { ...evidence, quote: line } };
}
