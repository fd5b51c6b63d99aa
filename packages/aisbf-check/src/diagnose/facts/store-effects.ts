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

// All nodes share two stores, MySQL and Redis. These functions select the test cases that go wrong when a store fails or hangs, so that
// one finding about the store can explain them all.

export const isSlowOrTimedOut = (testCase: JudgedCase): boolean => timedOut(testCase) || failedWith(testCase, 'too-slow');

const has5xxStatus = (testCase: JudgedCase): boolean => dataNumber(testCase, 'status') >= 500;

export function isServerError(testCase: JudgedCase): boolean {
  if (failedWith(testCase, 'internal-error')) return true;
  return failedWith(testCase, 'unexpected-status') && has5xxStatus(testCase);
}

export const failsOrHangs = (testCase: JudgedCase): boolean =>
  isServerError(testCase) || failedWith(testCase, 'no-answer', 'gateway-error', 'too-slow');

/** True if the test case ran on one of these nodes, or names no node, as when it goes through the balancer. */
const isOnNodesOrOnNone = (nodes: ReadonlySet<string | undefined>, { cell: { node } }: JudgedCase): boolean =>
  node === undefined || nodes.has(node);

const DATABASE_CHECKS: readonly CheckId[] = [
  'shared-database',
  'revocation',
  'config-convergence',
  'same-user-config',
  'dashboard-session',
];

/** True if the node must read its database for this test case. */
function needsDatabase(view: RunView, testCase: JudgedCase): boolean {
  if (isOfCheck(testCase, ...DATABASE_CHECKS)) return true;
  // A node finds only global tokens in its own file. It looks up any other token in the database, be it a user's or a wrong one.
  const { identity, part = '' } = testCase.cell;
  const sendsWrongToken = identity === undefined && part.startsWith('wrong-token');
  return isUser(view, identity) || sendsWrongToken;
}

/**
 * Returns the test cases that need the database and got a server error, no response, a late response or a failed login.
 *
 * @example
 * A request with the token of the user alice gets 500, so it is returned. The same 500 for the global token `ops` is not.
 */
export function failedDatabaseLookups(view: RunView): readonly JudgedCase[] {
  const lookups = view.cells.filter((testCase) => needsDatabase(view, testCase));
  return lookups.filter((lookup) => failsOrHangs(lookup) || failedWith(lookup, 'login-failed'));
}

/** Returns the failed lookups together with every test case that a failing database drags down. Returns none if no lookup failed. */
export function effectsOfFailedDbLookups(view: RunView): readonly JudgedCase[] {
  const lookups = failedDatabaseLookups(view);
  if (lookups.length === 0) return [];
  const nodesOfLookups = new Set(lookups.map(({ cell }) => cell.node));
  const affectedNodes = probedNodesOf(view).filter((node) => nodesOfLookups.has(node));
  const affectedNodeSet = new Set(affectedNodes);
  // Any slow request counts, because AISBF also reads the database for listings, and serves nothing else while it waits.
  const waitedForDatabase = (testCase: JudgedCase): boolean => isSlowOrTimedOut(testCase) && isOnNodesOrOnNone(affectedNodeSet, testCase);
  return [
    ...lookups,
    ...view.cells.filter((testCase) => isBlockedByOtherFailure(testCase) || waitedForDatabase(testCase)),
    ...casesWithoutPeerNodes(view),
    ...balancerReadsExplainedBy(view, affectedNodes),
    ...cacheReadsDependingOn(view, affectedNodes),
    ...casesOfCheck(view, 'shared-database').filter(didNotPass),
  ];
}

/** Returns the failed and blocked test cases of users, if none passed. Without MySQL, only requests with a user's token get HTTP 500. */
export function userCasesIfNonePassed(view: RunView): readonly JudgedCase[] {
  // The part `row` reads a user's row directly from MySQL, so it is no evidence about the nodes.
  const userCases = view.cells.filter(({ cell }) => isUser(view, cell.identity) && cell.part !== 'row');
  if (userCases.some(isPassedCase)) return [];
  return userCases.filter(
    (testCase) => failedWith(testCase, 'internal-error', 'unexpected-status', 'no-answer') || isBlockedByOtherFailure(testCase),
  );
}

const failedWith5xx = (testCase: JudgedCase): boolean =>
  failedWith(testCase, 'internal-error', 'unexpected-status') && has5xxStatus(testCase);

/** True if the test case needs MySQL, and gets a 5xx status on every node that it ran on. */
export function isErrorOfEveryNode(view: RunView, testCase: JudgedCase): boolean {
  if (testCase.cell.node === undefined || !failedWith5xx(testCase)) return false;
  const { byCheck, byToken } = neededStores(view, testCase);
  const needsMysql = byCheck.includes('mysql') || byToken.includes('mysql');
  if (!needsMysql) return false;
  const idOnEachNode = probedNodesOf(view).map((node) => caseId({ ...testCase.cell, node }));
  return casesWithIds(view, idOnEachNode).every(failedWith5xx);
}

const REDIS_CHECKS: readonly CheckId[] = ['redis-health', 'shared-cache', 'prefix-isolation'];

/** Returns the test cases of the Redis checks that could not reach a store, or that another failure kept from a result. */
export function cacheCasesBlockedByRedis(view: RunView): readonly JudgedCase[] {
  const redisCases = REDIS_CHECKS.flatMap((check) => casesOfCheck(view, check));
  return redisCases.filter((testCase) => isBlockedByOtherFailure(testCase) || hasCode(testCase, 'store-unreachable'));
}

/** Returns the store, `mysql` or `redis`, that a test case could not reach. Returns undefined if that is not its result. */
export function unresponsiveStoreOf(testCase: JudgedCase): string | undefined {
  if (!hasCode(testCase, 'store-unreachable')) return undefined;
  // The name of the failed setting, such as `mysql.url`, is more reliable than the check: a check of Redis may read MySQL first.
  const setting = dataString(testCase, 'setting');
  if (setting !== undefined) return setting.split('.')[0];
  const testsRedis = isOfCheck(testCase, ...REDIS_CHECKS) || testCase.cell.part === 'redis';
  return testsRedis ? 'redis' : 'mysql';
}

function healthyNodes(view: RunView): ReadonlySet<string | undefined> {
  const passedHealthCases = healthCases(view).filter(isPassedCase);
  return new Set(passedHealthCases.map(({ cell }) => cell.node));
}

/**
 * Returns the nodes whose delays a hanging store can explain. If no node is healthy, the store may have silenced them all.
 * Otherwise a node that never responded has a problem of its own, and is left out.
 */
const nodesStoreMayAffect = memoizePerObject((view: RunView): ReadonlySet<string | undefined> => {
  if (healthyNodes(view).size === 0) return new Set(probedNodesOf(view));
  const unresponsive = unresponsiveTargets(view.seen);
  return new Set(probedNodesOf(view).filter((node) => !unresponsive.has(`node ${node}`)));
});

function casesStoreMayAffect(view: RunView): readonly JudgedCase[] {
  const { cells: cases, slowSpecs = [] } = view;
  return [...cases, ...slowSpecs].filter((testCase) => isOnNodesOrOnNone(nodesStoreMayAffect(view), testCase));
}

/**
 * Returns the test cases that were slow or got no response because nodes wait for a store that hangs.
 *
 * @example
 * Chats time out on all 3 nodes, and `/health` times out on aisbf-2. All these test cases are returned.
 * If aisbf-3 had no delay, only the chats on aisbf-1 and through the balancer would be.
 */
export function casesDelayedByStore(view: RunView): readonly JudgedCase[] {
  // A gateway or the balancer reports an error when it gives up waiting for a node.
  const delayed = casesStoreMayAffect(view).filter(
    (testCase) => isSlowOrTimedOut(testCase) || failedWith(testCase, 'gateway-error', 'balancer-failed'),
  );
  const delayedNodes = new Set(delayed.map(({ cell }) => cell.node));
  const isEveryNodeDelayed = [...nodesStoreMayAffect(view)].every((node) => delayedNodes.has(node));
  // A node that waits for a store may not even serve `/health`, so every kind of request counts.
  if (isEveryNodeDelayed) return delayed;
  // Some node is not delayed, so a node that fails `/health` may have a problem of its own.
  const healthy = healthyNodes(view);
  return delayed.filter((testCase) => isChat(testCase) && isOnNodesOrOnNone(healthy, testCase));
}

/** Returns the delayed test cases. If a chat is among them, it adds those that got no result because another failure or a hanging chat blocked them. */
export function casesDelayedOrBlockedByStore(view: RunView): readonly JudgedCase[] {
  const delayed = casesDelayedByStore(view);
  if (!delayed.some(isChat)) return delayed;
  const neededChatGotNoResponse = (testCase: JudgedCase): boolean => dataString(testCase, 'chat') === 'no-answer';
  const blocked = casesStoreMayAffect(view).filter((testCase) => isBlockedByOtherFailure(testCase) || neededChatGotNoResponse(testCase));
  return [...delayed, ...blocked];
}
