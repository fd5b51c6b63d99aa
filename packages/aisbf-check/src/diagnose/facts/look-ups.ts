import type { CheckId } from '../../judge/check-ids.js';
import { unresponsiveTargets } from '../../judge/observer/unresponsive-targets.js';
import {
  casesOfCheck,
  casesWithIds,
  dataNumber,
  dataString,
  didNotPass,
  failedWith,
  hasCode,
  healthCases,
  isChat,
  isOfCheck,
  isPassedCase,
  isUser,
  probedNodesOf,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { caseId } from '../../model/case-id.js';
import { memoizePerObject } from '../../model/once.js';
import { balancerReadsExplainedBy, cacheReadsDependingOn, casesWithoutPeerNodes, isBlockedByOtherFailure } from './consequences.js';
import { neededStores } from './needed-stores.js';
import { timedOut } from './node-states.js';

// Finds the signs that a node cannot look up tokens, users and settings in its database, or is waiting for a store (MySQL or Redis).
// The `cell` of a test case holds its identifying fields. A test case is blocked if another failure kept it from reaching a result.

export const isSlowOrTimedOut = (testCase: JudgedCase): boolean => timedOut(testCase) || failedWith(testCase, 'too-slow');

/** True if the node failed with a server error, as opposed to rejecting the request. */
export const isServerError = (testCase: JudgedCase): boolean =>
  failedWith(testCase, 'internal-error') || (failedWith(testCase, 'unexpected-status') && dataNumber(testCase, 'status') >= 500);

/** True if the request got a server or gateway error, no response, or a response that was too slow. */
export const failsOrHangs = (testCase: JudgedCase): boolean =>
  isServerError(testCase) || failedWith(testCase, 'no-answer', 'gateway-error', 'too-slow');

/** Every test case of these checks needs the node's database. */
const DATABASE_CHECKS: readonly CheckId[] = [
  'shared-database',
  'revocation',
  'config-convergence',
  'same-user-config',
  'dashboard-session',
];

/** True if the node must read its database: for a token that is not in its own file, or for something that a user has saved. */
const needsDatabase = (view: RunView, { cell }: JudgedCase): boolean =>
  DATABASE_CHECKS.some((id) => id === cell.check) ||
  isUser(view, cell.identity) ||
  (cell.identity === undefined && cell.part?.startsWith('wrong-token') === true);

/** Returns the failed test cases, on any node, that need the database. */
export const failedDatabaseLookups = (view: RunView): readonly JudgedCase[] =>
  view.cells.filter((testCase) => needsDatabase(view, testCase) && (failsOrHangs(testCase) || failedWith(testCase, 'login-failed')));

/**
 * Returns all test cases that a failing database explains: failed lookups, blocked test cases, and other slow requests to the same nodes.
 * Released nodes also read the database for listings, and serve nothing else while they wait.
 */
export function effectsOfFailingDatabase(view: RunView): readonly JudgedCase[] {
  const failing = failedDatabaseLookups(view);
  const nodes = probedNodesOf(view).filter((node) => failing.some(({ cell }) => cell.node === node));
  return [
    ...failing,
    ...view.cells.filter(
      (testCase) =>
        isBlockedByOtherFailure(testCase) ||
        (isSlowOrTimedOut(testCase) && (testCase.cell.node === undefined || nodes.includes(testCase.cell.node))),
    ),
    ...casesWithoutPeerNodes(view),
    ...balancerReadsExplainedBy(view, nodes),
    ...cacheReadsDependingOn(view, nodes),
    ...casesOfCheck(view, 'shared-database').filter(didNotPass),
  ];
}

/** Like the function above, but returns nothing unless a lookup has failed. */
export const effectsOfFailedDbLookups = (view: RunView): readonly JudgedCase[] =>
  failedDatabaseLookups(view).length === 0 ? [] : effectsOfFailingDatabase(view);

const REDIS_CHECKS: readonly CheckId[] = ['redis-health', 'shared-cache', 'prefix-isolation'];

/** Returns the cache test cases that cannot be evaluated while Redis is failing. */
export const cacheCasesBlockedByRedis = (view: RunView): readonly JudgedCase[] =>
  REDIS_CHECKS.flatMap((check) => casesOfCheck(view, check)).filter(
    (testCase) => isBlockedByOtherFailure(testCase) || hasCode(testCase, 'store-unreachable'),
  );

/** Returns the store that did not respond to a test case. */
export function unresponsiveStoreOf(testCase: JudgedCase): string | undefined {
  if (!hasCode(testCase, 'store-unreachable')) return undefined;
  // The failed setting, such as `mysql.url`, is the best sign, because a cache check may read the database first.
  const storeOfSetting = dataString(testCase, 'setting')?.split('.')[0];
  const testsRedis = isOfCheck(testCase, ...REDIS_CHECKS) || testCase.cell.part === 'redis';
  return storeOfSetting ?? (testsRedis ? 'redis' : 'mysql');
}

const healthyNodes = (view: RunView): ReadonlySet<string | undefined> =>
  new Set(
    healthCases(view)
      .filter(isPassedCase)
      .map((testCase) => testCase.cell.node),
  );

/** Returns the nodes whose failures a shared store can explain. A node that never responded while another one is healthy is excluded. */
const dependentNodes = memoizePerObject((view: RunView): ReadonlySet<string | undefined> => {
  if (healthyNodes(view).size === 0) return new Set(probedNodesOf(view));
  const unresponsive = unresponsiveTargets(view.seen);
  return new Set(probedNodesOf(view).filter((node) => !unresponsive.has(`node ${node}`)));
});

const dependentCases = (view: RunView): readonly JudgedCase[] =>
  view.cells.filter(({ cell: { node } }) => node === undefined || dependentNodes(view).has(node));

/**
 * Returns the test cases that were slow or got no response because nodes wait for an unresponsive store. If all nodes are slow, every late test
 * case counts, because a waiting node may not even serve `/health`. Otherwise only the late chats on healthy nodes count.
 */
export function casesDelayedByStore(view: RunView): readonly JudgedCase[] {
  const late = dependentCases(view).filter(
    (testCase) => isSlowOrTimedOut(testCase) || failedWith(testCase, 'gateway-error', 'balancer-failed'),
  );
  const nodes = new Set(late.map((testCase) => testCase.cell.node));
  if ([...dependentNodes(view)].every((node) => nodes.has(node))) return late;
  const healthy = healthyNodes(view);
  return late.filter((testCase) => isChat(testCase) && (testCase.cell.node === undefined || healthy.has(testCase.cell.node)));
}

/** Like {@link casesDelayedByStore}, but adds the test cases that were blocked because chats got no response. */
export function casesDelayedOrBlockedByStore(view: RunView): readonly JudgedCase[] {
  const late = casesDelayedByStore(view);
  return late.some(isChat)
    ? [
        ...late,
        ...dependentCases(view).filter((testCase) => isBlockedByOtherFailure(testCase) || dataString(testCase, 'chat') === 'no-answer'),
      ]
    : late;
}

/** Returns the failed and blocked test cases of users, if none passed. Without MySQL a node returns 500 to users and to nobody else. */
export function userCasesIfNonePassed(view: RunView): readonly JudgedCase[] {
  // The tool reads a user's row directly from MySQL, so that test case is no evidence about the nodes.
  const users = view.cells.filter((testCase) => isUser(view, testCase.cell.identity) && testCase.cell.part !== 'row');
  if (users.some(isPassedCase)) return [];
  return users.filter(
    (testCase) => failedWith(testCase, 'internal-error', 'unexpected-status', 'no-answer') || isBlockedByOtherFailure(testCase),
  );
}

/** True if every node returns a server error to this request, and the request needs the database. */
export function isErrorOfEveryNode(view: RunView, testCase: JudgedCase): boolean {
  const isError = (one: JudgedCase): boolean => failedWith(one, 'internal-error', 'unexpected-status') && dataNumber(one, 'status') >= 500;
  if (testCase.cell.node === undefined || !isError(testCase)) return false;
  const { byCheck, byToken } = neededStores(view, testCase);
  if (![...byCheck, ...byToken].includes('mysql')) return false;
  const same = casesWithIds(
    view,
    probedNodesOf(view).map((node) => caseId({ ...testCase.cell, node })),
  );
  return same.every(isError);
}
