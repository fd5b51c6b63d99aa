import { omit, uniq } from 'es-toolkit';
import { casesWithIds, hasCode, isFailedCase, mapByKnownKey } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { CaseId } from '../../model/case-id.js';
import type { Finding, SpecFailure } from '../../model/finding.js';
import { SPECS_CHECK } from '../../model/spec.js';
import type { SpecKind } from '../../model/spec-result.js';
import type { TestResult } from '../../model/test-result.js';

const MAX_LISTED = 4;

const isFailedSpec = (judged: JudgedCase): judged is JudgedCase & { readonly result: TestResult<SpecKind> } =>
  judged.test.check === SPECS_CHECK && isFailedCase(judged);

/** Lists the expectations of specs that these test cases did not meet. */
export function specFailuresIn(view: RunView, ids: readonly CaseId[]): Pick<Finding, 'unmet'> {
  const wasBusy = (view.record.ended?.observer?.starved.length ?? 0) > 0;
  const failures = casesWithIds(view, ids)
    .filter(isFailedSpec)
    .flatMap((judged) =>
      (judged.result.data.unmetExpectations ?? [])
        // A delay has been cleared of this machine's own pauses only if it decided the result.
        .filter(({ isLate }) => !(isLate && wasBusy) || hasCode(judged, 'too-slow'))
        .map((unmet) => ({ spec: judged.test.part ?? '', ...omit(unmet, ['isLate']) })),
    );
  const groups = mapByKnownKey(failures, ({ spec, expectation, status }) => JSON.stringify([spec, expectation, status]));
  const unmet = [...groups.values()].flatMap((group) => {
    const conditions = uniq(group.flatMap((failure) => failure.conditions ?? []));
    return group.slice(0, 1).map((first) => ({ ...first, ...(conditions.length > 0 && { conditions }) }));
  });
  return unmet.length === 0 ? {} : { unmet };
}

export const expectationName = ({ spec, expectation }: SpecFailure): string => `"${expectation}" of "${spec}"`;

/** Says which failures keep a known finding from being tolerated. The other facts may show only the known failure. */
export function withUncovered(finding: Finding, by: 'baseline' | 'waiver', failures: readonly string[]): Finding {
  if (failures.length === 0) return finding;
  const names = uniq(failures);
  const more = names.length > MAX_LISTED ? ` and ${names.length - MAX_LISTED} more` : '';
  const fact = `the ${by} does not cover ${names.slice(0, MAX_LISTED).join(', ')}${more}`;
  return { ...finding, evidence: { ...finding.evidence, facts: [fact, ...finding.evidence.facts] } };
}
