import { countBy, maxBy, partition, uniq } from 'es-toolkit';
import { casesWithIds, didNotPass, isFailedCase } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { CaseId } from '../../model/case-id.js';
import { failureOriginsIn } from '../../patterns/failure-origins.js';
import { failuresIn } from '../../patterns/sample.js';
import { makeClaim } from '../claims/make-claim.js';
import { blamesSuspectsOf, isBasedOnFailureIn, patternOfSeries, requestSeriesOfRun, suspectsOfSeries } from '../facts/failure-patterns.js';
import type { Claim } from '../rule.js';
import { evidenceIdsOf, explainedBy, type ReviseClaims } from './claim-helpers.js';
import { type Component, isAffectedBy, type Source } from './failure-source.js';

/**
 * Merges the claims that go back to one source of failures: a node, the balancer, a store or a link between them.
 * A source that fails at random hits unrelated checks, and each check's rule makes a claim of its own.
 * @example `aisbf-3` drops some connections, which happen to hit a login, a listing and a chat. One claim against `aisbf-3` remains.
 */
export const mergeBySource: ReviseClaims = (view, proposed) => {
  const isFromSeveralMachines = view.vantages !== undefined;
  if (isFromSeveralMachines || !view.cases.some(didNotPass)) return proposed;
  let claims = proposed;
  for (const source of failureOriginsIn(requestSeriesOfRun(view))) claims = mergeClaimsOfSource(view, claims, source);
  return claims;
};

/**
 * Leaves one claim against the source: the best existing one, or else a new one. It absorbs the symptoms, which are the claims that the
 * source accounts for entirely. It also takes the affected test cases (failed, inconclusive or skipped) that no other claim explains.
 */
function mergeClaimsOfSource(view: RunView, claims: readonly Claim[], source: Source): readonly Claim[] {
  // First, find the test cases that the source may have affected, and the claims about them.
  const affectedCases = view.cases.filter((judged) => didNotPass(judged) && isAffectedBy(view, judged, source));
  if (failuresAt(source, affectedCases).length === 0) return claims;
  const affectedIds = new Set(affectedCases.map(({ id }) => id));
  const relatedClaims = claims.filter(({ explains }) => explains.some((id) => affectedIds.has(id)));
  if (relatedClaims.some(blamesSetting)) return claims;

  // Second, choose the claim that stays, and the claims that it absorbs.
  const symptoms = relatedClaims.filter((claim) => isFullyAffected(view, claim, affectedIds));
  const sourceClaim = bestClaimAgainstSource(view, relatedClaims, symptoms, source);
  const [claimsToMerge, otherClaims] = partition(claims, (claim) => claim === sourceClaim || symptoms.includes(claim));
  if (claimsToMerge.length === 0 && isAlreadyReported(source, affectedCases, claims)) return claims;

  // Third, give it their test cases, and the affected ones that are left.
  const explainedByOthers = explainedBy(otherClaims);
  const unexplainedIds = [...affectedIds].filter((id) => !explainedByOthers.has(id));
  const explains = uniq([...explainedBy(claimsToMerge), ...unexplainedIds]);
  const merged = { ...(sourceClaim ?? claimThatRequestsFail(source)), explains, replaced: claimsToMerge };
  // A new claim comes last, and an existing one keeps its position.
  if (sourceClaim === undefined) return [...otherClaims, merged];
  return claims.with(claims.indexOf(sourceClaim), merged).filter((claim) => !symptoms.includes(claim));
}

/** Keeps the test cases whose own request failed at the source. Any other test case is at most probably affected. */
const failuresAt = (source: Source, cases: readonly JudgedCase[]) => cases.filter((judged) => isBasedOnFailureIn(judged, source));

/** A claim whose main suspect is a setting says why requests fail, and so tells more than a claim that only says where. */
const blamesSetting = ({ finding }: Claim): boolean => finding.culprits[0]?.factor === 'setting';

/** True if a new claim against the source would add nothing to the existing claims. */
function isAlreadyReported(source: Source, affectedCases: readonly JudgedCase[], claims: readonly Claim[]): boolean {
  const explainedIds = explainedBy(claims);
  if (failuresAt(source, affectedCases).every(({ id }) => explainedIds.has(id))) return true;
  // Tests that are only inconclusive or skipped do not justify a second finding about the same fault.
  return !affectedCases.some(isFailedCase) && isUnderlyingFaultReported(claims, source);
}

/** True if the source affected all the evidence (the test cases that show the claim's cause). If some of it failed, only that counts. */
function isFullyAffected(view: RunView, claim: Claim, affectedIds: ReadonlySet<CaseId>): boolean {
  const evidence = casesWithIds(view, evidenceIdsOf(claim));
  const failures = evidence.filter(isFailedCase);
  return (failures.length > 0 ? failures : evidence).every(({ id }) => affectedIds.has(id));
}

/** Returns the existing claim against the source that has the most failed requests there. That claim will absorb the symptoms. */
function bestClaimAgainstSource(view: RunView, claims: readonly Claim[], symptoms: readonly Claim[], source: Source): Claim | undefined {
  const countFailuresAtSource = (claim: Claim): number => failuresAt(source, casesWithIds(view, evidenceIdsOf(claim))).length;
  // A symptom may name the source although none of its requests failed there. It then only guesses, and is no candidate.
  const isGuess = (claim: Claim): boolean => symptoms.includes(claim) && countFailuresAtSource(claim) === 0;
  const candidates = claims.filter((claim) => blamesSuspectsOf(claim, source) && !isGuess(claim));
  return maxBy(candidates, countFailuresAtSource);
}

/**
 * True if a claim that is more than a warning already blames what makes the source fail. For a link, that is either end. For the balancer,
 * it is every node to which the failed requests went. A node or a store has nothing behind it.
 */
function isUnderlyingFaultReported(claims: readonly Claim[], { site, samples }: Source): boolean {
  const seriousClaims = claims.filter(({ finding }) => finding.severity !== 'warning');
  const isBlamed = (component: Component | undefined): boolean =>
    component !== undefined && seriousClaims.some((claim) => blamesSuspectsOf(claim, { site: [component], samples: [] }));
  const isLink = site.length > 1;
  if (isLink) return site.some(isBlamed);
  if (site[0].kind !== 'balancer') return false;
  const servingNodes = failuresIn(samples).map(({ exchange }) => exchange?.path.find(({ kind }) => kind === 'node'));
  return servingNodes.every(isBlamed);
}

/** This claim says only that requests fail at the source, and quotes their most frequent error. The caller adds its test cases. */
function claimThatRequestsFail(source: Source): Claim {
  // The variants select the wording: one for the kind of site, such as `node` or `node-mysql`, and one for the pattern of the failures.
  const siteVariant = source.site.map(({ kind, id }) => (kind === 'store' ? id : kind)).join('-');
  const countByMessage = countBy(failuresIn(source.samples), ({ errorText }) => errorText ?? '');
  const [message, times] = maxBy(Object.entries(countByMessage), ([, occurrences]) => occurrences) ?? [];
  return makeClaim('one-source', {
    finding: { id: 'requests-fail', variants: [siteVariant, patternOfSeries(source)?.pattern], values: {} },
    suspects: suspectsOfSeries(source),
    facts: [`${times} x ${message}`],
    explains: [],
    // The report counts the failures among all test cases of the same checks.
    comparedWith: 'same-checks',
  });
}
