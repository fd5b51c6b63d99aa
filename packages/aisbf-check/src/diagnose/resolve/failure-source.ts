import { dataNumber, failedWith, hasCode, isOfCheck, type ResultCode, servingNodeOf } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { RequestSeries } from '../../patterns/series.js';
import { isBlockedByOtherFailure } from '../facts/consequences.js';
import { isBasedOnFailureIn } from '../facts/failure-patterns.js';
import { neededStores } from '../facts/needed-stores.js';

/**
 * A place at which requests fail, with all requests (`samples`) through it. Its `site` is one component or the two ends of a link.
 * A component is a node, the balancer or a store (MySQL or Redis).
 */
export type Source = RequestSeries;

export type Component = Source['site'][0];

/** Checks report these codes when a row or key is missing, as it is after a failed write or read. */
const MISSING_DATA_CODES: readonly ResultCode[] = [
  'key-nowhere',
  'not-served-from-cache',
  'keys-vanish',
  'usage-not-written',
  'usage-lost',
  'login-failed',
];

/**
 * True if a request of the test case failed at the source, or if the test case uses the source and its result suggests such a failure.
 * @example MySQL is the source, and a login to the dashboard fails with `login-failed`. The login reads MySQL, so it is affected.
 */
export function isAffectedBy(view: RunView, judged: JudgedCase, source: Source): boolean {
  if (isBasedOnFailureIn(judged, source)) return true;
  if (!source.site.every((component) => usesComponent(view, judged, component))) return false;
  // The `author` is the component that wrote the response.
  const isErrorOfUnknownOrigin = dataNumber(judged, 'status') >= 500 && judged.basis?.author === 'unknown';
  if (isErrorOfUnknownOrigin || isBlockedByOtherFailure(judged)) return true;
  const endsAtStore = source.site.at(-1)?.kind === 'store';
  const isStoreSymptom = failedWith(judged, ...MISSING_DATA_CODES) || hasCode(judged, 'store-unreachable', 'query-failed');
  return endsAtStore && isStoreSymptom;
}

function usesComponent(view: RunView, judged: JudgedCase, { kind, id }: Component): boolean {
  if (kind === 'node') return servingNodeOf(judged) === id;
  const isBalancer = kind !== 'store';
  if (isBalancer) return judged.test.entry === 'balancer';
  // A login to the dashboard reads the account from MySQL.
  if (id === 'mysql' && isOfCheck(judged, 'dashboard-session')) return true;
  const { byCheck, byToken } = neededStores(view, judged);
  return [...byCheck, ...byToken].some((store) => store === id);
}
