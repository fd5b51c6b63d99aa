import type { CheckId } from '../../judge/check-ids.js';
import { silentPlaces } from '../../judge/observer/silent-places.js';
import {
  casesNamed,
  casesOf,
  count,
  didNotPass,
  failedWith,
  hasCode,
  healthCases,
  isChat,
  isOfCheck,
  isUser,
  nodesOf,
  passed,
  text,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { caseId } from '../../model/case-id.js';
import { oncePer } from '../../model/once.js';
import { isBlocked, readsFrom, responsesFallTo, withoutPeers } from './consequences.js';
import { neededStores } from './needed-stores.js';
import { timedOut } from './node-states.js';

/** What shows that a node cannot look up tokens, users and their settings in its database, or waits for a store. */

export const isLate = (testCase: JudgedCase): boolean => timedOut(testCase) || failedWith(testCase, 'too-slow');

/** Its own failure, not a refusal. */
export const isServerError = (testCase: JudgedCase): boolean =>
  failedWith(testCase, 'internal-error') || (failedWith(testCase, 'unexpected-status') && count(testCase, 'status') >= 500);

/** It fails, or waits for so long that nobody waits with it. */
export const failsLike = (testCase: JudgedCase): boolean =>
  isServerError(testCase) || failedWith(testCase, 'no-answer', 'gateway-error', 'too-slow');

/** Checks whose every test case needs the database of a node. */
const NEEDS_DATABASE: readonly CheckId[] = ['shared-database', 'revocation', 'config-convergence', 'same-user-config', 'dashboard-session'];

/** For this a node has to look into its database: a token that is not in its own file, or what a user has saved. */
const needsDatabase = (view: RunView, { cell }: JudgedCase): boolean =>
  NEEDS_DATABASE.some((id) => id === cell.check) ||
  isUser(view, cell.identity) ||
  (cell.identity === undefined && cell.part?.startsWith('wrong-token') === true);

/** Requests that failed, on any node, where a node must look into its database. */
export const failedLookUps = (view: RunView): readonly JudgedCase[] =>
  view.cells.filter((testCase) => needsDatabase(view, testCase) && (failsLike(testCase) || failedWith(testCase, 'login-failed')));

/**
 * All that follows from a database that serves no node, or not every request of the nodes: failed look-ups, whatever else those nodes keep waiting
 * (released ones read their database for listings as well, and do nothing else meanwhile), and what could not be judged for it.
 */
export function withoutDatabase(view: RunView): readonly JudgedCase[] {
  const failing = failedLookUps(view);
  const nodes = nodesOf(view).filter((node) => failing.some(({ cell }) => cell.node === node));
  return [
    ...failing,
    ...view.cells.filter(
      (testCase) => isBlocked(testCase) || (isLate(testCase) && (testCase.cell.node === undefined || nodes.includes(testCase.cell.node))),
    ),
    ...withoutPeers(view),
    ...responsesFallTo(view, nodes),
    ...readsFrom(view, nodes),
    ...casesOf(view, 'shared-database').filter(didNotPass),
  ];
}

/** The same, but only if some look-up has failed. */
export const effectsOfFailedLookUps = (view: RunView): readonly JudgedCase[] =>
  failedLookUps(view).length === 0 ? [] : withoutDatabase(view);

const REDIS_CHECKS: readonly CheckId[] = ['redis-health', 'shared-cache', 'prefix-isolation'];

/** What cannot be told of caches while Redis itself is not well. */
export const untestedCache = (view: RunView): readonly JudgedCase[] =>
  REDIS_CHECKS.flatMap((check) => casesOf(view, check)).filter((testCase) => isBlocked(testCase) || hasCode(testCase, 'store-unreachable'));

/** The store that gave a test case no response: a check of the cache may read the database first, to know what to look for. */
export function silentStore(testCase: JudgedCase): string | undefined {
  if (!hasCode(testCase, 'store-unreachable')) return undefined;
  return (
    text(testCase, 'setting')?.split('.')[0] ?? (isOfCheck(testCase, ...REDIS_CHECKS) || testCase.cell.part === 'redis' ? 'redis' : 'mysql')
  );
}

const healthyNodes = (view: RunView): ReadonlySet<string | undefined> =>
  new Set(
    healthCases(view)
      .filter(passed)
      .map((testCase) => testCase.cell.node),
  );

/** The nodes whose failures a shared store can explain: not one that responded to nothing while another is healthy. */
const dependentNodes = oncePer((view: RunView): ReadonlySet<string | undefined> => {
  const silent = healthyNodes(view).size === 0 ? undefined : silentPlaces(view.seen);
  return new Set(nodesOf(view).filter((node) => silent?.has(`node ${node}`) !== true));
});

const dependentCases = (view: RunView): readonly JudgedCase[] =>
  view.cells.filter(({ cell: { node } }) => node === undefined || dependentNodes(view).has(node));

/**
 * What comes too late or not at all because nodes wait for a store that keeps silent: anything, where all nodes are late alike (a released
 * node may not even answer for its health meanwhile), else chats of nodes that are healthy.
 */
export function lateForStore(view: RunView): readonly JudgedCase[] {
  const late = dependentCases(view).filter((testCase) => isLate(testCase) || failedWith(testCase, 'gateway-error', 'balancer-failed'));
  const nodes = new Set(late.map((testCase) => testCase.cell.node));
  if ([...dependentNodes(view)].every((node) => nodes.has(node))) return late;
  const healthy = healthyNodes(view);
  return late.filter((testCase) => isChat(testCase) && (testCase.cell.node === undefined || healthy.has(testCase.cell.node)));
}

/** The same, and what was not sent because chats got no response, or lacks such a chat. */
export function waitingForStore(view: RunView): readonly JudgedCase[] {
  const late = lateForStore(view);
  return late.some(isChat)
    ? [...late, ...dependentCases(view).filter((testCase) => isBlocked(testCase) || text(testCase, 'chat') === 'no-answer')]
    : late;
}

/** Without MySQL a node answers 500 to users, and to nobody else. */
export function usersWithoutMysql(view: RunView): readonly JudgedCase[] {
  // What we read of a user ourselves says nothing of the nodes.
  const users = view.cells.filter((testCase) => isUser(view, testCase.cell.identity) && testCase.cell.part !== 'row');
  if (users.some(passed)) return [];
  return users.filter((testCase) => failedWith(testCase, 'internal-error', 'unexpected-status', 'no-answer') || isBlocked(testCase));
}

/** A server error of every node in response to the same request, for which it reads the database. */
export function isErrorOfEveryNode(view: RunView, testCase: JudgedCase): boolean {
  const isError = (one: JudgedCase): boolean => failedWith(one, 'internal-error', 'unexpected-status') && count(one, 'status') >= 500;
  if (testCase.cell.node === undefined || !isError(testCase) || !Object.values(neededStores(view, testCase)).flat().includes('mysql'))
    return false;
  const same = casesNamed(
    view,
    nodesOf(view).map((node) => caseId({ ...testCase.cell, node })),
  );
  return same.every(isError);
}
