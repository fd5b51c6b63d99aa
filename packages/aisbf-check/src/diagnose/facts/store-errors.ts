import { dropWhile } from 'es-toolkit';
import {
  casesOfCheck,
  dataString,
  failedWith,
  failsWith,
  hasCode,
  hasErrorClass,
  isOfCheck,
  mapByKnownKey,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { classifyError, knownStoreError } from '../../model/error-classes.js';
import { isMissingTableOrColumnError } from '../../model/mysql-missing.js';
import type { ErrorClass } from '../../model/observation.js';
import { memoizePerObject } from '../../model/once.js';
import { hasNode } from './case-kinds.js';
import { requestSeriesOfComponent } from './failure-patterns.js';

// This tool also connects to the two stores that the nodes share, MySQL and Redis. If that fails, the result records the store's `message`,
// and the `setting` of the cluster file that holds the store's URL, such as `redis.url`.

/** A result without a `setting` is taken to be about MySQL. */
export const storeNameOf = (judged: JudgedCase): 'Redis' | 'MySQL' =>
  dataString(judged, 'setting')?.startsWith('redis') === true ? 'Redis' : 'MySQL';

/** True if the store rejected the account from the cluster file, or denied it a permission. If `classes` are given, the error must be of one of them. */
export function isAccessError(judged: JudgedCase, ...classes: readonly ErrorClass[]): boolean {
  if (!hasCode(judged, 'store-access')) return false;
  return classes.length === 0 || hasErrorClass(judged, ...classes);
}

const messageOf = (judged: JudgedCase): string => dataString(judged, 'message') ?? '';

export const storeErrorMatches = (judged: JudgedCase, pattern: RegExp): boolean => pattern.test(messageOf(judged));

/** True for an error that only Redis in cluster mode returns, such as `MOVED` or `CROSSSLOT`. */
export const isRedisClusterError = (judged: JudgedCase): boolean => knownStoreError(messageOf(judged))?.id === 'redis-cluster';

export function isAccountLocked(judged: JudgedCase): boolean {
  // `basis` describes the response that decided the result. If MySQL sent it, its `status` is MySQL's error number.
  const errorNumber = judged.basis?.status;
  return classifyError({ store: 'mysql', text: messageOf(judged), errorNumber }) === 'account-locked';
}

export const isMissingInSchema = (judged: JudgedCase): boolean => isMissingTableOrColumnError(dataString(judged, 'message'));

/** True if an SQL statement failed that this run sent to MySQL itself, as opposed to a request to a node. */
export function isFailedStatement(judged: JudgedCase): boolean {
  const queriesMysqlItself = isOfCheck(judged, 'shared-database', 'migration-level') && !hasNode(judged);
  return queriesMysqlItself && failedWith(judged, 'query-failed');
}

/** True if MySQL answered at least one of this run's own statements. */
export const isMysqlServing = memoizePerObject((view: RunView): boolean =>
  [...view.responses.all()].some(({ question: { kind }, outcome }) => kind === 'sql' && outcome.kind === 'answered'),
);

/**
 * Decides whether MySQL fails intermittently: at least 2 different GET requests, for which a node must query MySQL, failed and then passed
 * when repeated. A broken table or row would fail every time.
 *
 * @example
 * `GET /api/u/alice/models` gets 500 and then 200 on aisbf-1, and does the same on aisbf-2. These are 2 different requests, so it is true.
 */
export const isMysqlIntermittent = memoizePerObject((view: RunView): boolean => {
  const requestsNeedingMysql = requestSeriesOfComponent(view, 'store', 'mysql')?.samples ?? [];
  const attemptsByRequest = mapByKnownKey(requestsNeedingMysql, ({ exchange }) => {
    if (exchange?.request.method !== 'GET') return undefined;
    // `factors` has the node and the caller, so the same path on another node is another request.
    return JSON.stringify([exchange.request.path, exchange.request.factors]);
  });
  const recoveredRequests = [...attemptsByRequest.values()].filter(passesAfterFailing);
  return recoveredRequests.length >= 2;
});

function passesAfterFailing(attempts: readonly { readonly failed: boolean }[]): boolean {
  const fromFirstFailure = dropWhile(attempts, ({ failed }) => !failed);
  return fromFirstFailure.some(({ failed }) => !failed);
}

/** True if Redis drops keys or refuses to store them. */
export const isRedisLosingKeys = (view: RunView): boolean =>
  casesOfCheck(view, 'redis-health').some(failsWith('keys-vanish', 'writes-refused'));
