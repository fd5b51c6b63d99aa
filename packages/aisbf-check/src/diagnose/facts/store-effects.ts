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

export const isSlowOrTimedOut = (testCase: JudgedCase): boolean => timedOut(testCase) || failedWith(testCase, 'too-slow');

export const isServerError = (testCase: JudgedCase): boolean =>
  failedWith(testCase, 'internal-error') || (failedWith(testCase, 'unexpected-status') && dataNumber(testCase, 'status') >= 500);

export const failsOrHangs = (testCase: JudgedCase): boolean =>
  isServerError(testCase) || failedWith(testCase, 'no-answer', 'gateway-error', 'too-slow');

const DATABASE_CHECKS: readonly CheckId[] = [
  'shared-database',
  'revocation',
  'config-convergence',
  'same-user-config',
  'dashboard-session',
];

/** True if the node must read its database. A node finds only global tokens in its own file, so it looks up users' tokens and wrong tokens. */
function needsDatabase(view: RunView, { cell }: JudgedCase): boolean {
  const sendsWrongToken = cell.identity === undefined && cell.part?.startsWith('wrong-token') === true;
  return DATABASE_CHECKS.some((id) => id === cell.check) || isUser(view, cell.identity) || sendsWrongToken;
}

export const failedDatabaseLookups = (view: RunView): readonly JudgedCase[] =>
  view.cells.filter((testCase) => needsDatabase(view, testCase) && (failsOrHangs(testCase) || failedWith(testCase, 'login-failed')));

/** Slow requests count because AISBF also reads the database for listings, and serves nothing else while it waits. */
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

/** Like {@link effectsOfFailingDatabase}, but returns nothing unless a lookup has failed. */
export const effectsOfFailedDbLookups = (view: RunView): readonly JudgedCase[] =>
  failedDatabaseLookups(view).length === 0 ? [] : effectsOfFailingDatabase(view);

const REDIS_CHECKS: readonly CheckId[] = ['redis-health', 'shared-cache', 'prefix-isolation'];

export const cacheCasesBlockedByRedis = (view: RunView): readonly JudgedCase[] =>
  REDIS_CHECKS.flatMap((check) => casesOfCheck(view, check)).filter(
    (testCase) => isBlockedByOtherFailure(testCase) || hasCode(testCase, 'store-unreachable'),
  );

export function unresponsiveStoreOf(testCase: JudgedCase): string | undefined {
  if (!hasCode(testCase, 'store-unreachable')) return undefined;
  // The name of the failed setting, such as `mysql.url`, is more reliable than the check: a check of Redis may read MySQL first.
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

/** Returns the nodes whose failures a shared store can explain. If some node is healthy, the nodes that never responded are left out. */
const nodesStoreMayAffect = memoizePerObject((view: RunView): ReadonlySet<string | undefined> => {
  if (healthyNodes(view).size === 0) return new Set(probedNodesOf(view));
  const unresponsive = unresponsiveTargets(view.seen);
  return new Set(probedNodesOf(view).filter((node) => !unresponsive.has(`node ${node}`)));
});

const casesStoreMayAffect = (view: RunView): readonly JudgedCase[] =>
  [...view.cells, ...(view.slowSpecs ?? [])].filter(({ cell: { node } }) => node === undefined || nodesStoreMayAffect(view).has(node));

/**
 * Returns the test cases that were slow or got no response because nodes wait for an unresponsive store.
 * If every node has a delayed test case, all delayed test cases count, because a waiting node may not even serve `/health`.
 * Otherwise only the delayed chats on healthy nodes count.
 */
export function casesDelayedByStore(view: RunView): readonly JudgedCase[] {
  const delayed = casesStoreMayAffect(view).filter(
    (testCase) => isSlowOrTimedOut(testCase) || failedWith(testCase, 'gateway-error', 'balancer-failed'),
  );
  const delayedNodes = new Set(delayed.map((testCase) => testCase.cell.node));
  if ([...nodesStoreMayAffect(view)].every((node) => delayedNodes.has(node))) return delayed;
  const healthy = healthyNodes(view);
  return delayed.filter((testCase) => isChat(testCase) && (testCase.cell.node === undefined || healthy.has(testCase.cell.node)));
}

export function casesDelayedOrBlockedByStore(view: RunView): readonly JudgedCase[] {
  const delayed = casesDelayedByStore(view);
  if (!delayed.some(isChat)) return delayed;
  const blocked = casesStoreMayAffect(view).filter(
    (testCase) => isBlockedByOtherFailure(testCase) || dataString(testCase, 'chat') === 'no-answer',
  );
  return [...delayed, ...blocked];
}

/** Returns the failed and blocked test cases of users, if none passed. Without MySQL, only requests with a user's token get HTTP 500. */
export function userCasesIfNonePassed(view: RunView): readonly JudgedCase[] {
  // The sub-test `row` reads a user's row directly from MySQL, so it is no evidence about the nodes.
  const userCases = view.cells.filter((testCase) => isUser(view, testCase.cell.identity) && testCase.cell.part !== 'row');
  if (userCases.some(isPassedCase)) return [];
  return userCases.filter(
    (testCase) => failedWith(testCase, 'internal-error', 'unexpected-status', 'no-answer') || isBlockedByOtherFailure(testCase),
  );
}

/** True if every node returns a server error to this request, and the request needs the database. */
export function isErrorOfEveryNode(view: RunView, testCase: JudgedCase): boolean {
  const isError = (one: JudgedCase): boolean => failedWith(one, 'internal-error', 'unexpected-status') && dataNumber(one, 'status') >= 500;
  if (testCase.cell.node === undefined || !isError(testCase)) return false;
  const { byCheck, byToken } = neededStores(view, testCase);
  if (![...byCheck, ...byToken].includes('mysql')) return false;
  const sameCaseOnEachNode = casesWithIds(
    view,
    probedNodesOf(view).map((node) => caseId({ ...testCase.cell, node })),
  );
  return sameCaseOnEachNode.every(isError);
}
