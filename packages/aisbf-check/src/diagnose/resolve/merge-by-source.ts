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
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { failureOriginsIn } from '../../patterns/failure-origins.js';
import { failuresIn } from '../../patterns/sample.js';
import type { RequestSeries } from '../../patterns/series.js';
import { makeClaim } from '../claims/make-claim.js';
import { isBlockedByOtherFailure } from '../facts/consequences.js';
import { blamesSuspectsOf, isBasedOnFailureIn, patternOfSeries, requestSeriesOfRun, suspectsOfSeries } from '../facts/failure-patterns.js';
import { neededStores } from '../facts/needed-stores.js';
import type { Claim } from '../rule.js';

// A source is a component or link at which requests fail. If it fails only some requests, each kind of test case gets its own claim, and these must be
// merged.

/** Checks report these codes when a row or key is missing, as it is after a failed write or read. */
const MISSING_DATA_CODES: readonly ResultCode[] = [
  'key-nowhere',
  'not-served-from-cache',
  'keys-vanish',
  'usage-not-written',
  'usage-lost',
  'login-failed',
];

/** True if a request of the test case failed at the source, or if the result of the test case suggests such a failure. */
function isAffectedBy(view: RunView, testCase: JudgedCase, source: RequestSeries): boolean {
  if (isBasedOnFailureIn(testCase, source)) return true;
  const needsStore = (id: string): boolean => {
    const stores = Object.values(neededStores(view, testCase)).flat();
    return stores.includes(id) || (id === 'mysql' && isOfCheck(testCase, 'dashboard-session'));
  };
  const usesSource = source.site.every(({ kind, id }) => {
    if (kind === 'store') return needsStore(id);
    return kind === 'node' ? servingNodeOf(testCase) === id : testCase.cell.entry === 'balancer';
  });
  const endsAtStore = source.site.at(-1)?.kind === 'store';
  const isStoreSymptom = failedWith(testCase, ...MISSING_DATA_CODES) || hasCode(testCase, 'store-unreachable', 'query-failed');
  const isErrorOfUnknownOrigin = dataNumber(testCase, 'status') >= 500 && testCase.basis?.author === 'unknown';
  return usesSource && (isBlockedByOtherFailure(testCase) || isErrorOfUnknownOrigin || (endsAtStore && isStoreSymptom));
}

function generalClaim(source: RequestSeries): Claim {
  const site = source.site.map(({ kind, id }) => (kind === 'store' ? id : kind)).join('-');
  const countByMessage = countBy(failuresIn(source.samples), ({ errorText }) => errorText ?? '');
  const [message, times] = maxBy(Object.entries(countByMessage), ([, occurrences]) => occurrences) ?? [];
  return makeClaim('one-source', {
    finding: { id: 'requests-fail', variants: [site, patternOfSeries(source)?.pattern], values: {} },
    suspects: suspectsOfSeries(source),
    facts: [`${times} x ${message}`],
    explains: [],
    comparedWith: 'same-checks',
  });
}

/** True if claims that are more than warnings already blame an end of the link, or every node at which the balancer's requests failed. */
function hasFaultyEnd(claims: readonly Claim[], { site, samples }: RequestSeries): boolean {
  const isBlamed = (end: RequestSeries['site'][0] | undefined): boolean =>
    claims.some(
      (claim) => claim.finding.severity !== 'warning' && end !== undefined && blamesSuspectsOf(claim, { site: [end], samples: [] }),
    );
  if (site.length > 1) return site.some(isBlamed);
  return (
    site[0].kind === 'balancer' && failuresIn(samples).every(({ exchange }) => isBlamed(exchange?.path.find(({ kind }) => kind === 'node')))
  );
}

function mergeClaimsOfSource(view: RunView, claims: readonly Claim[], source: RequestSeries): readonly Claim[] {
  const effects = view.cells.filter((testCase) => didNotPass(testCase) && isAffectedBy(view, testCase, source));
  const effectIds = new Set(effects.map(({ id }) => id));
  const overlapping = claims.filter(({ explains }) => explains.some((id) => effectIds.has(id)));
  if (!effects.some((testCase) => isBasedOnFailureIn(testCase, source))) return claims;
  // A claim about a setting is kept, because it says why requests fail and not only where.
  const blamesSetting = overlapping.some(({ finding }) => finding.culprits[0]?.factor === 'setting');
  if (blamesSetting) return claims;
  const evidenceCasesOf = (claim: Claim): readonly JudgedCase[] => casesWithIds(view, claim.restsOn ?? claim.explains);
  // A claim is a symptom if the source affected all its failed test cases. If none of them failed, the source must have affected them all.
  const isSymptom = (claim: Claim): boolean => {
    const evidenceCases = evidenceCasesOf(claim);
    const failures = evidenceCases.filter(isFailedCase);
    return (failures.length > 0 ? failures : evidenceCases).every(({ id }) => effectIds.has(id));
  };
  const countCasesAtSource = (claim: Claim): number =>
    evidenceCasesOf(claim).filter((testCase) => isBasedOnFailureIn(testCase, source)).length;
  // Some claims may already blame the source. The claim with the most evidence at the source absorbs the symptoms.
  const sourceClaim = maxBy(
    overlapping.filter((claim) => blamesSuspectsOf(claim, source) && (countCasesAtSource(claim) > 0 || !isSymptom(claim))),
    countCasesAtSource,
  );
  const [symptoms, unrelatedClaims] = partition(
    claims,
    (claim) => claim === sourceClaim || (overlapping.includes(claim) && isSymptom(claim)),
  );
  const explained = new Set(unrelatedClaims.flatMap(({ explains }) => explains));
  const hasUnexplainedFailure = effects.some((testCase) => !explained.has(testCase.id) && isBasedOnFailureIn(testCase, source));
  if (symptoms.length === 0 && !hasUnexplainedFailure) return claims;
  // If one end of a link is already blamed, inconclusive test cases alone do not justify a finding about the link.
  if (symptoms.length === 0 && !effects.some(isFailedCase) && hasFaultyEnd(claims, source)) return claims;
  const symptomIds = symptoms.flatMap((symptom) => symptom.explains);
  const unexplainedIds = [...effectIds].filter((id) => !explained.has(id));
  const explains = [...new Set([...symptomIds, ...unexplainedIds])];
  if (sourceClaim === undefined) return [...unrelatedClaims, { ...generalClaim(source), explains, replaced: symptoms }];
  const keptClaims = claims.filter((claim) => claim === sourceClaim || !symptoms.includes(claim));
  return keptClaims.map((claim) => (claim === sourceClaim ? { ...sourceClaim, explains, replaced: symptoms } : claim));
}

export function mergeBySource(view: RunView, claims: readonly Claim[]): readonly Claim[] {
  const isFromSeveralMachines = view.vantages !== undefined;
  if (isFromSeveralMachines || !view.cells.some(didNotPass)) return claims;
  return failureOriginsIn(requestSeriesOfRun(view)).reduce((remaining, source) => mergeClaimsOfSource(view, remaining, source), claims);
}
