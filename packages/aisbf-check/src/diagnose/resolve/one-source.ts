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
import { neededStores } from '../facts/needed-stores.js';
import { isNamedBy, restsOn, seriesIn, shownBy, suspectsAt } from '../facts/shown-patterns.js';
import { makeClaim } from '../make-claim.js';
import type { Claim } from '../rule.js';

/** What checks conclude from a row or key that is missing, as it is after a failed write or read. */
const MISSING: readonly ResultCode[] = [
  'key-nowhere',
  'not-served-from-cache',
  'keys-vanish',
  'usage-not-written',
  'usage-lost',
  'login-failed',
];

/** Whether a test case met one of the failures at a source: on record, or in a request that only its result shows. */
function follows(view: RunView, testCase: JudgedCase, source: Series): boolean {
  if (restsOn(testCase, source)) return true;
  const meets = source.site.every(({ kind, id }) => {
    if (kind === 'store')
      return (
        Object.values(neededStores(view, testCase)).flat().includes(id) || (id === 'mysql' && isOfCheck(testCase, 'dashboard-session'))
      );
    return kind === 'node' ? servedNode(testCase) === id : testCase.cell.entry === 'balancer';
  });
  const isOfStore = failedWith(testCase, ...MISSING) || hasCode(testCase, 'store-unreachable', 'query-failed');
  const isAnonymous = count(testCase, 'status') >= 500 && testCase.basis?.author === 'unknown';
  return meets && (isBlocked(testCase) || isAnonymous || (source.site.at(-1)?.kind === 'store' && isOfStore));
}

function generalClaim(source: Series): Claim {
  const site = source.site.map(({ kind, id }) => (kind === 'store' ? id : kind)).join('-');
  const [said, times] = maxBy(Object.entries(countBy(failuresIn(source.samples), (one) => one.said ?? '')), ([, n]) => n) ?? [];
  return makeClaim('one-source', {
    finding: { id: 'requests-fail', variants: [site, shownBy(source)?.pattern], values: {} },
    suspects: suspectsAt(source),
    facts: [`${times} x ${said}`],
    explains: [],
    comparedWith: 'same-checks',
  });
}

const hasFaultyEnd = (claims: readonly Claim[], { site }: Series): boolean =>
  site.length > 1 &&
  claims.some((claim) => claim.finding.severity !== 'warning' && site.some((end) => isNamedBy(claim, { site: [end], samples: [] })));

function withSource(view: RunView, claims: readonly Claim[], source: Series): readonly Claim[] {
  const effects = view.cells.filter((testCase) => didNotPass(testCase) && follows(view, testCase, source));
  const ids = new Set(effects.map(({ id }) => id));
  const touching = claims.filter(({ explains }) => explains.some((id) => ids.has(id)));
  // A setting says why requests fail, which is more than where.
  if (!effects.some((testCase) => restsOn(testCase, source)) || touching.some(({ finding }) => finding.culprits[0]?.factor === 'setting'))
    return claims;
  const isPart = (claim: Claim): boolean => {
    const own = casesNamed(view, claim.restsOn ?? claim.explains);
    return (own.some(failed) ? own.filter(failed) : own).every(({ id }) => ids.has(id));
  };
  const met = (claim: Claim): number =>
    casesNamed(view, claim.restsOn ?? claim.explains).filter((testCase) => restsOn(testCase, source)).length;
  const named = maxBy(
    touching.filter((claim) => isNamedBy(claim, source) && (met(claim) > 0 || !isPart(claim))),
    met,
  );
  const [parts, others] = partition(claims, (claim) => claim === named || (touching.includes(claim) && isPart(claim)));
  const explained = new Set(others.flatMap(({ explains }) => explains));
  if (parts.length === 0 && effects.every((testCase) => explained.has(testCase.id) || !restsOn(testCase, source))) return claims;
  // Test cases without a result add no link to a fault at one of its ends.
  if (parts.length === 0 && !effects.some(failed) && hasFaultyEnd(claims, source)) return claims;
  const explains = [...new Set([...parts.flatMap((part) => part.explains), ...[...ids].filter((id) => !explained.has(id))])];
  const whole = { ...(named ?? generalClaim(source)), explains };
  return named === undefined ? [...others, whole] : claims.flatMap((one) => (one === named ? whole : parts.includes(one) ? [] : one));
}

/**
 * A component that fails a part of its requests spoils test cases of every kind, and each kind has its own finding. This step merges all claims
 * that rest on its failed exchanges: into the claim that names the component, or else into `requests-fail`.
 */
export function mergeBySource(view: RunView, claims: readonly Claim[]): readonly Claim[] {
  if (view.vantages !== undefined || !view.cells.some(didNotPass)) return claims;
  return sourcesIn(seriesIn(view)).reduce((left, source) => withSource(view, left, source), claims);
}
