import { maxBy, uniq } from 'es-toolkit';
import { casesWithIds, isFailedCase } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { CaseId } from '../../model/case-id.js';
import type { FactorName } from '../../model/finding.js';
import { severityRank } from '../../model/severity.js';
import type { Severity } from '../../model/test-case.js';
import type { Claim } from '../rule.js';

/** The work of one pass: it takes the claims so far, and returns the claims for the next pass. */
export type ReviseClaims = (view: RunView, claims: readonly Claim[]) => readonly Claim[];

/**
 * Returns the names of a claim's suspects (`culprits`) of one kind. A suspect has its kind in `factor`, and its name in `level`.
 * @example A claim that `aisbf-3` cannot reach `beta` gives `['aisbf-3']` for `node`, `['beta']` for `provider`, and `[]` for `store`.
 */
export const suspectsOf = ({ finding }: Claim, kind: FactorName): readonly string[] =>
  finding.culprits.filter(({ factor }) => factor === kind).map(({ level }) => level);

export const hasSuspect = ({ finding }: Claim, kind: FactorName): boolean => finding.culprits.some(({ factor }) => factor === kind);

/** True if the claim has suspects, and all of them are of this kind. */
export const suspectsOnly = ({ finding }: Claim, kind: FactorName): boolean =>
  finding.culprits.length > 0 && finding.culprits.every(({ factor }) => factor === kind);

/** Returns the test cases that show the cause itself. That is `restsOn` if the claim also explains mere effects. */
export const evidenceIdsOf = ({ restsOn, explains }: Claim): readonly CaseId[] => restsOn ?? explains;

/** Returns the failed test cases that show the cause itself. */
export const failuresOf = (view: RunView, claim: Claim): readonly JudgedCase[] =>
  casesWithIds(view, evidenceIdsOf(claim)).filter(isFailedCase);

export const explainedBy = (claims: readonly Claim[]): ReadonlySet<CaseId> => new Set(claims.flatMap(({ explains }) => explains));

/** Adds lines to the evidence that the report prints. */
export const withFacts = (claim: Claim, ...facts: readonly string[]): Claim => ({
  ...claim,
  finding: { ...claim.finding, facts: uniq([...claim.finding.facts, ...facts]) },
});

/** Marks a claim as uncertain. Each rival is another set of suspects that would explain the same failures. */
export const withRivals = (claim: Claim, rivals: Claim['finding']['rivals']): Claim => ({
  ...claim,
  finding: { ...claim.finding, attribution: 'ambiguous', rivals },
});

/** Returns the lowest severity, `warning`, if there are no claims. */
export function highestSeverity(claims: readonly Claim[]): Severity {
  const severities = claims.map(({ finding }) => finding.severity);
  return maxBy(severities, severityRank) ?? 'warning';
}

/**
 * Extends a cause to the test cases of its effects. It takes the highest severity among them, so that grouping never lets a run pass.
 * @example A warning about `beta` that absorbs the error of a failed spec becomes an error, and explains the spec's tests too.
 */
export const absorbing = (cause: Claim, effects: readonly Claim[]): Claim => ({
  ...cause,
  finding: { ...cause.finding, severity: highestSeverity([cause, ...effects]) },
  explains: [...explainedBy([cause, ...effects])],
  restsOn: evidenceIdsOf(cause),
});

/**
 * Replaces several claims with one, at the position of the earliest. The replacement remembers them, because a user's list of tolerated
 * or known findings (waivers and baselines) may still name them.
 * @example replacing([a, b, c], [c, a], x) // [{ ...x, replaced: [a, c] }, b]
 */
export function replacing(claims: readonly Claim[], former: readonly Claim[], replacement: Claim): readonly Claim[] {
  const replaced = claims.filter((claim) => former.includes(claim));
  return claims.flatMap((claim) => {
    if (claim === replaced[0]) return { ...replacement, replaced };
    return replaced.includes(claim) ? [] : claim;
  });
}

/** Reports a cause and its effects as one claim: that of the cause, with these facts added to its evidence. */
export const groupUnderCause = (
  claims: readonly Claim[],
  cause: Claim,
  effects: readonly Claim[],
  ...facts: readonly string[]
): readonly Claim[] => replacing(claims, [cause, ...effects], withFacts(absorbing(cause, effects), ...facts));

/** Makes a pass that looks at one claim at a time. `revise` gets that claim and the current list, and returns the new list. */
export function claimByClaim(revise: (view: RunView, claims: readonly Claim[], claim: Claim) => readonly Claim[]): ReviseClaims {
  return (view, proposed) => {
    let claims = proposed;
    for (const claim of proposed) {
      // An earlier call of `revise` may have replaced this claim. Its replacement is not revised again.
      if (claims.includes(claim)) claims = revise(view, claims, claim);
    }
    return claims;
  };
}
