import type { CheckId } from '../../judge/check-ids.js';
import {
  casesOfCheck,
  casesWithIds,
  dataNumber,
  dataString,
  didNotPass,
  failedWith,
  hasCode,
  isOfCheck,
  isPassedCase,
  isUser,
  probedNodesOf,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { caseId } from '../../model/case-id.js';
import { balancerReadsExplainedBy, cacheReadsDependingOn, casesWithoutPeerNodes, isBlockedByOtherFailure } from './consequences.js';
import { neededStores } from './needed-stores.js';
import { timedOut } from './node-states.js';

// All nodes share two stores, MySQL and Redis. These functions select the test cases that go wrong when a store fails, so that one
// finding about the store can explain them all. A test case is "blocked" if another failure kept it from a result.

export const isSlowOrTimedOut = (judged: JudgedCase): boolean => timedOut(judged) || failedWith(judged, 'too-slow');

const has5xxStatus = (judged: JudgedCase): boolean => dataNumber(judged, 'status') >= 500;

/** The code `internal-error` is a node's own error. It counts with any status, because a stream reports it after status 200. */
export function isServerError(judged: JudgedCase): boolean {
  if (failedWith(judged, 'internal-error')) return true;
  return failedWith(judged, 'unexpected-status') && has5xxStatus(judged);
}

export const failsOrHangs = (judged: JudgedCase): boolean =>
  isServerError(judged) || failedWith(judged, 'no-answer', 'gateway-error', 'too-slow');

/** True if the test case ran on one of these nodes, or names no node, as when it goes through the balancer. */
export const isOnNodesOrOnNone = (nodes: ReadonlySet<string | undefined>, { test: { node } }: JudgedCase): boolean =>
  node === undefined || nodes.has(node);

/** These checks test how the nodes use the database, whoever the caller is. */
const DATABASE_CHECKS: readonly CheckId[] = [
  'shared-database',
  'revocation',
  'config-convergence',
  'same-user-config',
  'dashboard-session',
];

function needsDatabase(view: RunView, judged: JudgedCase): boolean {
  if (isOfCheck(judged, ...DATABASE_CHECKS)) return true;
  // A node finds only global tokens in its own file. It looks up any other token in the database, be it a user's or a wrong one.
  // `part` names the test within its check. The tests with a made-up token have no identity, and names that begin with `wrong-token`.
  const { identity, part = '' } = judged.test;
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
  const lookups = view.cases.filter((judged) => needsDatabase(view, judged));
  return lookups.filter((lookup) => failsOrHangs(lookup) || failedWith(lookup, 'login-failed'));
}

/** Returns the failed lookups together with every test case that a failing database drags down. Returns none if no lookup failed. */
export function effectsOfFailedDbLookups(view: RunView): readonly JudgedCase[] {
  const lookups = failedDatabaseLookups(view);
  if (lookups.length === 0) return [];
  const nodesOfLookups = new Set(lookups.map(({ test }) => test.node));
  const affectedNodes = probedNodesOf(view).filter((node) => nodesOfLookups.has(node));
  const affectedNodeSet = new Set(affectedNodes);
  // Any slow request counts, because AISBF also reads the database for listings, and serves nothing else while it waits.
  const waitedForDatabase = (judged: JudgedCase): boolean => isSlowOrTimedOut(judged) && isOnNodesOrOnNone(affectedNodeSet, judged);
  return [
    ...lookups,
    ...view.cases.filter((judged) => isBlockedByOtherFailure(judged) || waitedForDatabase(judged)),
    // These had no working node to compare with, went through the balancer to an affected node, or needed its cache entry.
    ...casesWithoutPeerNodes(view),
    ...balancerReadsExplainedBy(view, affectedNodes),
    ...cacheReadsDependingOn(view, affectedNodes),
    ...casesOfCheck(view, 'shared-database').filter(didNotPass),
  ];
}

/**
 * Without MySQL, a node cannot look up any user's token. So if no test case of a user passed, this returns those that got a node's error,
 * an unexpected status or no response, and the blocked ones. Otherwise it returns none.
 */
export function userCasesIfNonePassed(view: RunView): readonly JudgedCase[] {
  // The part `row` reads a user's row directly from MySQL, so it is no evidence about the nodes.
  const userCases = view.cases.filter(({ test }) => isUser(view, test.identity) && test.part !== 'row');
  if (userCases.some(isPassedCase)) return [];
  return userCases.filter(
    (judged) => failedWith(judged, 'internal-error', 'unexpected-status', 'no-answer') || isBlockedByOtherFailure(judged),
  );
}

/**
 * True if the test case gets a server error with a 5xx status on every node that it ran on, and depends on MySQL in any way: its check
 * tests MySQL, one of its requests uses it, or its caller is a user.
 */
export function isErrorOfEveryNode(view: RunView, judged: JudgedCase): boolean {
  const failedWith5xx = (onNode: JudgedCase): boolean => isServerError(onNode) && has5xxStatus(onNode);
  if (judged.test.node === undefined || !failedWith5xx(judged)) return false;
  const { byCheck, byToken } = neededStores(view, judged);
  if (![...byCheck, ...byToken].includes('mysql')) return false;
  const idOnEachNode = probedNodesOf(view).map((node) => caseId({ ...judged.test, node }));
  return casesWithIds(view, idOnEachNode).every(failedWith5xx);
}

const REDIS_CHECKS: readonly CheckId[] = ['redis-health', 'shared-cache', 'prefix-isolation'];

/** Returns the test cases of the Redis checks that could not reach a store, or that another failure kept from a result. */
export function cacheCasesBlockedByRedis(view: RunView): readonly JudgedCase[] {
  const redisCases = REDIS_CHECKS.flatMap((check) => casesOfCheck(view, check));
  return redisCases.filter((judged) => isBlockedByOtherFailure(judged) || hasCode(judged, 'store-unreachable'));
}

/** Returns the store, `mysql` or `redis`, that a test case could not reach. Returns undefined if that is not its result. */
export function unresponsiveStoreOf(judged: JudgedCase): string | undefined {
  if (!hasCode(judged, 'store-unreachable')) return undefined;
  // The name of the failed setting, such as `mysql.url`, is more reliable than the check: a check of Redis may read MySQL first.
  const setting = dataString(judged, 'setting');
  if (setting !== undefined) return setting.split('.')[0];
  // The check `clock-skew` names the store whose clock it reads in `part`.
  const testsRedis = isOfCheck(judged, ...REDIS_CHECKS) || judged.test.part === 'redis';
  return testsRedis ? 'redis' : 'mysql';
}
