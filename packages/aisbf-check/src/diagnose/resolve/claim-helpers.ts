import { maxBy } from 'es-toolkit';
import { casesWithIds, isFailedCase, unique } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { CaseId } from '../../model/case-id.js';
import type { FactorName } from '../../model/finding.js';
import { severityRank } from '../../model/severity.js';
import type { Severity } from '../../model/test-case.js';
import type { Claim } from '../rule.js';

/** The work of one pass: it takes all claims so far, and returns the claims for the next pass. */
export type PassFunction = (view: RunView, claims: readonly Claim[]) => readonly Claim[];

export const suspectsOf = ({ finding }: Claim, kind: FactorName): readonly string[] =>
  finding.culprits.filter(({ factor }) => factor === kind).map(({ level }) => level);

/** Returns the failed test cases that show the cause itself. */
export const failuresOf = (view: RunView, { restsOn, explains }: Claim): readonly JudgedCase[] =>
  casesWithIds(view, restsOn ?? explains).filter(isFailedCase);

export const withFacts = (claim: Claim, ...facts: readonly string[]): Claim => ({
  ...claim,
  finding: { ...claim.finding, facts: unique([...claim.finding.facts, ...facts]) },
});

export const highestSeverity = (claims: readonly Claim[]): Severity =>
  maxBy(
    claims.map(({ finding }) => finding.severity),
    severityRank,
  ) ?? 'warning';

/** Lets a cause explain all that its effects did. It is as severe as the worst of them, so that no run passes for it. */
export const absorbing = (cause: Claim, effects: readonly Claim[]): Claim => ({
  ...cause,
  finding: { ...cause.finding, severity: highestSeverity([cause, ...effects]) },
  explains: unique([cause, ...effects].flatMap(({ explains }) => explains)),
  restsOn: cause.restsOn ?? cause.explains,
});

/** Puts one claim in the place of the first of several, and lets it remember them. */
export function replacing(claims: readonly Claim[], former: readonly Claim[], by: Claim): readonly Claim[] {
  const replaced = claims.filter((claim) => former.includes(claim));
  return claims.flatMap((claim) => {
    if (claim === replaced[0]) return { ...by, replaced };
    return replaced.includes(claim) ? [] : claim;
  });
}

export const explainedBy = (claims: readonly Claim[]): ReadonlySet<CaseId> => new Set(claims.flatMap(({ explains }) => explains));
