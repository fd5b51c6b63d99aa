import { countBy, maxBy, partition } from 'es-toolkit';
import {
  casesNamed,
  count,
  didNotPass,
  failed,
  failedWith,
  hasCode,
  isOfCheck,
  type ResultCode,
  servedNode,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { failuresIn } from '../../patterns/sample.js';
import type { Series } from '../../patterns/series.js';
import { sourcesIn } from '../../patterns/sources.js';
import { isBlocked } from '../facts/consequences.js';
import { isNamedBy, patternOfSeries, restsOn, seriesIn, suspectsAt } from '../facts/failure-patterns.js';
import { neededStores } from '../facts/needed-stores.js';
import { makeClaim } from '../make-claim.js';
import type { Claim } from '../rule.js';

/** Checks report these codes when a row or key is missing, as it is after a failed write or read. */
const MISSING_DATA_CODES: readonly ResultCode[] = [
  'key-nowhere',
  'not-served-from-cache',
  'keys-vanish',
  'usage-not-written',
  'usage-lost',
  'login-failed',
];

/** True if a failure at the source affected the test case, either in a recorded request or in one that only its result reveals. */
function isAffectedBy(view: RunView, testCase: JudgedCase, source: Series): boolean {
  if (restsOn(testCase, source)) return true;
  const usesSource = source.site.every(({ kind, id }) => {
    if (kind === 'store')
      return (
        Object.values(neededStores(view, testCase)).flat().includes(id) || (id === 'mysql' && isOfCheck(testCase, 'dashboard-session'))
      );
    return kind === 'node' ? servedNode(testCase) === id : testCase.cell.entry === 'balancer';
  });
  const isStoreSymptom = failedWith(testCase, ...MISSING_DATA_CODES) || hasCode(testCase, 'store-unreachable', 'query-failed');
  const isErrorOfUnknownOrigin = count(testCase, 'status') >= 500 && testCase.basis?.author === 'unknown';
  return usesSource && (isBlocked(testCase) || isErrorOfUnknownOrigin || (source.site.at(-1)?.kind === 'store' && isStoreSymptom));
}

function generalClaim(source: Series): Claim {
  const site = source.site.map(({ kind, id }) => (kind === 'store' ? id : kind)).join('-');
  const [message, times] = maxBy(Object.entries(countBy(failuresIn(source.samples), (one) => one.said ?? '')), ([, n]) => n) ?? [];
  return makeClaim('one-source', {
    finding: { id: 'requests-fail', variants: [site, patternOfSeries(source)?.pattern], values: {} },
    suspects: suspectsAt(source),
    facts: [`${times} x ${message}`],
    explains: [],
    comparedWith: 'same-checks',
  });
}

const hasFaultyEnd = (claims: readonly Claim[], { site }: Series): boolean =>
  site.length > 1 &&
  claims.some((claim) => claim.finding.severity !== 'warning' && site.some((end) => isNamedBy(claim, { site: [end], samples: [] })));

function mergeClaimsOfSource(view: RunView, claims: readonly Claim[], source: Series): readonly Claim[] {
  const effects = view.cells.filter((testCase) => didNotPass(testCase) && isAffectedBy(view, testCase, source));
  const ids = new Set(effects.map(({ id }) => id));
  const overlapping = claims.filter(({ explains }) => explains.some((id) => ids.has(id)));
  // A claim about a setting is kept, because it says why requests fail and not only where.
  if (
    !effects.some((testCase) => restsOn(testCase, source)) ||
    overlapping.some(({ finding }) => finding.culprits[0]?.factor === 'setting')
  )
    return claims;
  const isSymptom = (claim: Claim): boolean => {
    const evidenceCases = casesNamed(view, claim.restsOn ?? claim.explains);
    return (evidenceCases.some(failed) ? evidenceCases.filter(failed) : evidenceCases).every(({ id }) => ids.has(id));
  };
  const countCasesAtSource = (claim: Claim): number =>
    casesNamed(view, claim.restsOn ?? claim.explains).filter((testCase) => restsOn(testCase, source)).length;
  const sourceClaim = maxBy(
    overlapping.filter((claim) => isNamedBy(claim, source) && (countCasesAtSource(claim) > 0 || !isSymptom(claim))),
    countCasesAtSource,
  );
  const [symptoms, others] = partition(claims, (claim) => claim === sourceClaim || (overlapping.includes(claim) && isSymptom(claim)));
  const explained = new Set(others.flatMap(({ explains }) => explains));
  if (symptoms.length === 0 && effects.every((testCase) => explained.has(testCase.id) || !restsOn(testCase, source))) return claims;
  // If one end of a link is already blamed, inconclusive test cases alone do not justify a finding about the link.
  if (symptoms.length === 0 && !effects.some(failed) && hasFaultyEnd(claims, source)) return claims;
  const explains = [...new Set([...symptoms.flatMap((part) => part.explains), ...[...ids].filter((id) => !explained.has(id))])];
  const mergedClaim = { ...(sourceClaim ?? generalClaim(source)), explains };
  return sourceClaim === undefined
    ? [...others, mergedClaim]
    : claims.flatMap((one) => (one === sourceClaim ? mergedClaim : symptoms.includes(one) ? [] : one));
}

/**
 * A source is a component or link at which requests fail. If it fails only some requests, it breaks test cases of every kind, and each kind
 * gets its own claim (proposed finding). This step merges them into the claim that names the source, or else into `requests-fail`.
 */
export function mergeBySource(view: RunView, claims: readonly Claim[]): readonly Claim[] {
  if (view.vantages !== undefined || !view.cells.some(didNotPass)) return claims;
  return sourcesIn(seriesIn(view)).reduce((left, source) => mergeClaimsOfSource(view, left, source), claims);
}
