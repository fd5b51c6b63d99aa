import {
  casesOfCheck,
  dataString,
  failedWith,
  failsWith,
  groupedBy,
  hasCode,
  hasErrorClass,
  isOfCheck,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { classifyError, knownStoreError } from '../../model/error-classes.js';
import { isMissingTableOrColumnError } from '../../model/mysql-missing.js';
import type { ErrorClass } from '../../model/observation.js';
import { memoizePerObject } from '../../model/once.js';
import { hasNode } from './case-kinds.js';
import { requestSeriesOfComponent } from './failure-patterns.js';

export const storeNameOf = (testCase: JudgedCase): 'Redis' | 'MySQL' =>
  dataString(testCase, 'setting')?.startsWith('redis') === true ? 'Redis' : 'MySQL';

export const isAccessError = (testCase: JudgedCase, ...classes: readonly ErrorClass[]): boolean =>
  hasCode(testCase, 'store-access') && (classes.length === 0 || hasErrorClass(testCase, ...classes));

export const storeErrorMatches = (testCase: JudgedCase, pattern: RegExp): boolean => pattern.test(dataString(testCase, 'message') ?? '');

export const isRedisClusterError = (testCase: JudgedCase): boolean =>
  knownStoreError(dataString(testCase, 'message') ?? '')?.id === 'redis-cluster';

/** For an error of MySQL, `basis.status` holds the server's error number. */
export const isAccountLocked = (testCase: JudgedCase): boolean =>
  classifyError({ store: 'mysql', text: dataString(testCase, 'message') ?? '', errorNumber: testCase.basis?.status }) === 'account-locked';

export const isMissingInSchema = (testCase: JudgedCase): boolean => isMissingTableOrColumnError(dataString(testCase, 'message'));

/** True if an SQL statement failed that this run sent to MySQL itself, as opposed to a request to a node. */
export const isFailedStatement = (testCase: JudgedCase): boolean =>
  failedWith(testCase, 'query-failed') && isOfCheck(testCase, 'shared-database', 'migration-level') && !hasNode(testCase);

export const isMysqlServing = memoizePerObject((view: RunView): boolean =>
  [...view.seen.all()].some(({ question: { kind }, outcome }) => kind === 'sql' && outcome.kind === 'answered'),
);

/** True if at least 2 different database lookups failed and then passed when repeated. A broken table or row would fail every time. */
export const isMysqlIntermittent = memoizePerObject((view: RunView): boolean => {
  const requestsNeedingMysql = requestSeriesOfComponent(view, 'store', 'mysql')?.samples ?? [];
  const attemptsByLookup = groupedBy(requestsNeedingMysql, ({ exchange }) =>
    exchange?.request.method === 'GET' ? JSON.stringify([exchange.request.path, exchange.request.factors]) : undefined,
  );
  const recovered = [...attemptsByLookup.values()].filter((attempts) =>
    attempts.some((attempt, index) => !attempt.failed && attempts[index - 1]?.failed),
  );
  return recovered.length > 1;
});

export const isRedisLosingKeys = (view: RunView): boolean =>
  casesOfCheck(view, 'redis-health').some(failsWith('keys-vanish', 'writes-refused'));
