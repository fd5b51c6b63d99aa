import { countBy, maxBy, partition } from 'es-toolkit';
import {
  casesWithIds,
  dataNumber,
  didNotPass,
  failedWith,
  hasCode,
  isFailedCase,
  isOfCheck,
  type ResultCode,
  servingNodeOf,
  unique,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { CaseId } from '../../model/case-id.js';
import { failureOriginsIn } from '../../patterns/failure-origins.js';
import { failuresIn } from '../../patterns/sample.js';
import type { RequestSeries } from '../../patterns/series.js';
import { makeClaim } from '../claims/make-claim.js';
import { isBlockedByOtherFailure } from '../facts/consequences.js';
import { blamesSuspectsOf, isBasedOnFailureIn, patternOfSeries, requestSeriesOfRun, suspectsOfSeries } from '../facts/failure-patterns.js';
import { neededStores } from '../facts/needed-stores.js';
import type { Claim } from '../rule.js';
import { evidenceIdsOf, explainedBy, type PassFunction } from './claim-helpers.js';

/**
 * A place at which requests fail, with all requests (`samples`) through it. Its `site` is one component or the two ends of a link.
 * A component is a node, the balancer or a store (MySQL or Redis).
 */
type Source = RequestSeries;

type Component = Source['site'][0];

/**
 * Merges the claims (proposed findings) that go back to one source of failures. A component that fails at random hits unrelated checks,
 * and each check's rule makes a claim of its own.
 * @example `aisbf-3` drops some connections, which happen to hit a login, a listing and a chat. One claim against `aisbf-3` remains.
 */
export const mergeBySource: PassFunction = (view, proposed) => {
  const isFromSeveralMachines = view.vantages !== undefined;
  if (isFromSeveralMachines || !view.cells.some(didNotPass)) return proposed;
  let claims = proposed;
  for (const source of failureOriginsIn(requestSeriesOfRun(view))) claims = mergeClaimsOfSource(view, claims, source);
  return claims;
};

/**
 * Leaves one claim against the source: the best existing one, or else a new one. It replaces the symptoms, which are the claims whose
 * whole evidence the source affected. It also takes the affected test cases that no other claim explains.
 */
function mergeClaimsOfSource(view: RunView, claims: readonly Claim[], source: Source): readonly Claim[] {
  // A test case is affected either for certain, because its own request failed at the source, or only probably.
  const affectedCases = view.cells.filter((testCase) => didNotPass(testCase) && isAffectedBy(view, testCase, source));
  const certainCases = affectedCases.filter((testCase) => isBasedOnFailureIn(testCase, source));
  if (certainCases.length === 0) return claims;
  const affectedIds = new Set(affectedCases.map(({ id }) => id));
  const isAffected = (id: CaseId): boolean => affectedIds.has(id);
  const overlappingClaims = claims.filter(({ explains }) => explains.some(isAffected));
  // Nothing is merged if a claim has a setting as its main suspect, because that claim says why requests fail and not only where.
  if (overlappingClaims.some(({ finding }) => finding.culprits[0]?.factor === 'setting')) return claims;

  const symptoms = overlappingClaims.filter((claim) => isFullyAffected(view, claim, affectedIds));
  const sourceClaim = bestClaimAgainstSource(view, overlappingClaims, symptoms, source);
  const [replaced, otherClaims] = partition(claims, (claim) => claim === sourceClaim || symptoms.includes(claim));
  const explainedByOthers = explainedBy(otherClaims);
  if (replaced.length === 0) {
    // There is nothing to merge, so the source is reported only if it tells something new.
    if (certainCases.every(({ id }) => explainedByOthers.has(id))) return claims;
    const hasNoFailedTest = !affectedCases.some(isFailedCase);
    if (hasNoFailedTest && isUnderlyingFaultReported(claims, source)) return claims;
  }

  const unexplainedIds = [...affectedIds].filter((id) => !explainedByOthers.has(id));
  const explains = unique([...explainedBy(replaced), ...unexplainedIds]);
  if (sourceClaim === undefined) return [...otherClaims, { ...claimThatRequestsFail(source), explains, replaced }];
  // An existing claim keeps its position in the list.
  const keptClaims = claims.filter((claim) => claim === sourceClaim || !symptoms.includes(claim));
  return keptClaims.with(keptClaims.indexOf(sourceClaim), { ...sourceClaim, explains, replaced });
}

/** Checks report these codes when a row or key is missing, as it is after a failed write or read. */
const MISSING_DATA_CODES: readonly ResultCode[] = [
  'key-nowhere',
  'not-served-from-cache',
  'keys-vanish',
  'usage-not-written',
  'usage-lost',
  'login-failed',
];

/** True if a request of the test case failed at the source, or if the test case uses the source and its result suggests such a failure. */
function isAffectedBy(view: RunView, testCase: JudgedCase, source: Source): boolean {
  if (isBasedOnFailureIn(testCase, source)) return true;
  if (!source.site.every((component) => usesComponent(view, testCase, component))) return false;
  // The `author` is the component that wrote the response.
  const isErrorOfUnknownOrigin = dataNumber(testCase, 'status') >= 500 && testCase.basis?.author === 'unknown';
  if (isErrorOfUnknownOrigin || isBlockedByOtherFailure(testCase)) return true;
  const endsAtStore = source.site.at(-1)?.kind === 'store';
  const isStoreSymptom = failedWith(testCase, ...MISSING_DATA_CODES) || hasCode(testCase, 'store-unreachable', 'query-failed');
  return endsAtStore && isStoreSymptom;
}

function usesComponent(view: RunView, testCase: JudgedCase, { kind, id }: Component): boolean {
  if (kind === 'node') return servingNodeOf(testCase) === id;
  const isBalancer = kind !== 'store';
  if (isBalancer) return testCase.cell.entry === 'balancer';
  // A login to the dashboard reads the account from MySQL.
  if (id === 'mysql' && isOfCheck(testCase, 'dashboard-session')) return true;
  const { byCheck, byToken } = neededStores(view, testCase);
  return [...byCheck, ...byToken].some((store) => store === id);
}

/** True if the source affected all failures in the claim's evidence. If the evidence has no failure, it must have affected all test cases. */
function isFullyAffected(view: RunView, claim: Claim, affectedIds: ReadonlySet<CaseId>): boolean {
  const evidence = casesWithIds(view, evidenceIdsOf(claim));
  const failures = evidence.filter(isFailedCase);
  return (failures.length > 0 ? failures : evidence).every(({ id }) => affectedIds.has(id));
}

/** Of the claims that already blame the source, returns the one with the most failed requests there. It will absorb the symptoms. */
function bestClaimAgainstSource(view: RunView, claims: readonly Claim[], symptoms: readonly Claim[], source: Source): Claim | undefined {
  const countFailuresAtSource = (claim: Claim): number =>
    casesWithIds(view, evidenceIdsOf(claim)).filter((testCase) => isBasedOnFailureIn(testCase, source)).length;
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
