import { uniqBy, without } from 'es-toolkit';
import type { Difference } from '../../differences/difference.js';
import { findDifferences } from '../../differences/find-differences.js';
import { isPassedCase, mapByKnownKey } from '../../judge/result-queries.js';
import type { Finding } from '../../model/finding.js';
import { fingerprintOf } from '../../model/fingerprint.js';
import { blocksRun } from '../../model/standing.js';
import type { Settlement } from '../../verdict/settle.js';
import type { Assessment } from '../assessment.js';

interface DiagnosedRun extends Pick<Assessment, 'view' | 'causes'> {
  readonly findings: readonly Finding[];
}

const HEADLINE = '';

const providersIn = (findings: readonly Finding[]): readonly string[] =>
  findings.flatMap(({ culprits }) => culprits.flatMap(({ factor, level }) => (factor === 'provider' ? level : [])));

/** If several findings blame providers, each shows the errors of its own. */
function providersOfOtherFindings(findings: readonly Finding[], fingerprint: string): readonly string[] {
  const own = providersIn(findings.filter((finding) => fingerprintOf(finding) === fingerprint));
  return own.length === 0 ? [] : without(providersIn(findings.filter(({ waived }) => waived === null)), ...own);
}

/** Returns the differences for the tests that make a run inconclusive, and for each finding that is not waived. A run that passed has none. */
export function differencesOfRun({ view, findings, causes }: DiagnosedRun, { tests, exitCode }: Settlement): readonly Difference[] {
  if (exitCode === 0) return [];
  const unwaived = new Set(findings.filter(({ waived }) => waived === null).map(fingerprintOf));
  const explanations = tests.flatMap(({ judged, standing }) => {
    const fingerprints = isPassedCase(judged) ? [] : (causes.get(judged.id) ?? []).map(fingerprintOf);
    // Only an inconclusive run has a headline. In a failed run, a test without a result is an effect of a finding.
    const owners = exitCode === 2 && blocksRun(standing) ? [HEADLINE, ...fingerprints] : fingerprints;
    return owners.map((owner) => ({ owner, judged }));
  });
  const byOwner = mapByKnownKey(explanations, ({ owner }) => owner);
  const failures = [HEADLINE, ...unwaived].flatMap((owner) => {
    const explained = byOwner.get(owner)?.map(({ judged }) => judged);
    return explained === undefined
      ? []
      : { finding: owner === HEADLINE ? null : owner, tests: explained, otherProviders: providersOfOtherFindings(findings, owner) };
  });
  return uniqBy(findDifferences(view, failures), ({ finding, request, responses }) =>
    JSON.stringify([exitCode === 1 && finding, request, responses]),
  );
}

/** Returns the differences that belong under a finding, or under the headline if there is none. */
export function differencesFor(
  { differences = [] }: { readonly differences?: readonly Difference[] },
  finding?: Finding,
): readonly Difference[] {
  const fingerprint = finding === undefined ? null : fingerprintOf(finding);
  return differences.filter((difference) => difference.finding === fingerprint);
}
