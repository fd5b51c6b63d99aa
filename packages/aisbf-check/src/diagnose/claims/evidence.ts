import { xor } from 'es-toolkit';
import { casesWithIds, isConclusive, isFailedCase, isUser, mapByKnownKey, probedNodesOf } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Evidence, Suspect } from '../../model/finding.js';
import { memoizePerObject } from '../../model/once.js';
import { caseKeyBy, fieldsIndependentOf, hasFactorsOf, involvesSuspects, levelsOf, type NameField } from '../facts/factors.js';
import { isOutvoted } from '../facts/votes.js';
import { countsSentence, leadsWithCounts } from '../phrases/counts-sentence.js';
import type { Claim } from '../rule.js';
import { describeCountedTests } from './counted-tests.js';

const tally = (cases: readonly JudgedCase[]) => ({ failed: cases.filter(isFailedCase).length, of: cases.length });

/** The groups are cached, because many findings use the same fields. */
const caseGrouperFor = memoizePerObject((view: RunView) => {
  const evaluatedCases = view.cases.filter(isConclusive);
  const cache = new Map<string, ReadonlyMap<string, readonly JudgedCase[]>>();
  return (fields: readonly NameField[]): ReadonlyMap<string, readonly JudgedCase[]> => {
    const cached = cache.get(fields.join());
    if (cached !== undefined) return cached;
    const groups = mapByKnownKey(evaluatedCases, (judged) => caseKeyBy(fields, judged.test));
    cache.set(fields.join(), groups);
    return groups;
  };
});

/** True if the controls and the failures are the same requests, apart from the suspected component. */
function areEqualButForSuspects(
  view: RunView,
  failures: readonly JudgedCase[],
  controls: readonly JudgedCase[],
  suspects: readonly Suspect[],
): boolean {
  const fields = fieldsIndependentOf(suspects);
  // The kind of token is part of the request, because a global token and a user's token call different paths.
  const requestOf = ({ test }: JudgedCase): string => `${caseKeyBy(fields, test)} ${isUser(view, test.identity)}`;
  return xor(failures.map(requestOf), controls.map(requestOf)).length === 0;
}

/** Counts the failures that the claim explains, and the test cases that differ from such a failure only in the suspected component. */
export function evidenceOf(view: RunView, { explains, comparedWith, finding }: Claim, facts: readonly string[] = []): Evidence {
  const { culprits } = finding;
  const fields = comparedWith === 'same-checks' ? (['check'] as const) : fieldsIndependentOf(culprits);
  const failures = casesWithIds(view, explains).filter(isFailedCase);
  const failuresOfSuspects = failures.filter((judged) => involvesSuspects(judged, culprits));
  // Failures without the suspects are usually side effects: a healthy node may read what a faulty node wrote. They count only as a fallback.
  const relevantFailures = failuresOfSuspects.length > 0 ? failuresOfSuspects : failures.filter((failure) => !isOutvoted(view, failure));
  const groupKeys = new Set(relevantFailures.map(({ test }) => caseKeyBy(fields, test)));
  const groups = caseGrouperFor(view)(fields);
  const comparable = [...groupKeys].flatMap((key) => groups.get(key) ?? []).filter((judged) => hasFactorsOf(judged, culprits));
  const withSuspects = comparable.filter((judged) => involvesSuspects(judged, culprits));
  const inside = tally(withSuspects);
  const controls = comparable.filter((judged) => !involvesSuspects(judged, culprits));
  const outside = tally(controls);
  if (!leadsWithCounts({ inside, outside }, culprits)) return { inside, outside, facts };
  const differsOtherwise = !areEqualButForSuspects(view, withSuspects.filter(isFailedCase), controls, culprits);
  const controlNodes = new Set(controls.flatMap((control) => levelsOf(control, 'node')));
  const otherNodes = view.ctx.cluster.nodes.map(({ id }) => id).filter((id) => controlNodes.has(id));
  const counts = countsSentence({ inside, outside }, culprits, {
    ...describeCountedTests(view, withSuspects, finding),
    differsOtherwise,
    otherNodes,
    omitsNodes: culprits.length + otherNodes.length < probedNodesOf(view).length,
  });
  return { inside, outside, facts: [counts, ...facts] };
}
