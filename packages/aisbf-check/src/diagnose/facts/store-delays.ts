import { unresponsiveTargets } from '../../judge/observer/unresponsive-targets.js';
import { dataString, failedWith, healthCases, isChat, isPassedCase, probedNodesOf } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { memoizePerObject } from '../../model/once.js';
import { isBlockedByOtherFailure } from './consequences.js';
import { isOnNodesOrOnNone, isSlowOrTimedOut } from './store-effects.js';

/**
 * Returns the test cases that were slow or got no response because nodes wait for a shared store (MySQL or Redis) that hangs.
 *
 * @example
 * Chats time out on all 3 nodes, and `/health` also does once on aisbf-2. All these timeouts are returned.
 * If aisbf-3 had no delay, aisbf-2 would be left out for failing `/health`, and only the chats on aisbf-1 would be returned.
 */
export function casesDelayedByStore(view: RunView): readonly JudgedCase[] {
  const delayed = casesStoreMayAffect(view).filter(isDelayed);
  const delayedNodes = new Set(delayed.map(({ test }) => test.node));
  const isDelayClusterWide = [...nodesStoreMayAffect(view)].every((node) => delayedNodes.has(node));
  // A node that waits for a store may not even serve `/health`, so every kind of request counts.
  if (isDelayClusterWide) return delayed;
  // Otherwise a node may have a problem of its own. So only chats count, which use both stores, and only on nodes that pass `/health`.
  const healthy = healthyNodes(view);
  return delayed.filter((judged) => isChat(judged) && isOnNodesOrOnNone(healthy, judged));
}

/** A gateway or the balancer reports an error when it gives up waiting for a node. */
const isDelayed = (judged: JudgedCase): boolean => isSlowOrTimedOut(judged) || failedWith(judged, 'gateway-error', 'balancer-failed');

/** Adds the test cases that delayed chats left without a result: the run skips further chats once some hang, and other tests need a chat. */
export function casesDelayedOrBlockedByStore(view: RunView): readonly JudgedCase[] {
  const delayed = casesDelayedByStore(view);
  if (!delayed.some(isChat)) return delayed;
  const blocked = casesStoreMayAffect(view).filter((judged) => isBlockedByOtherFailure(judged) || itsChatGotNoResponse(judged));
  return [...delayed, ...blocked];
}

/** A test of the cache, for example, first sends a chat. If that does not complete, its result records why in the field `chat`. */
const itsChatGotNoResponse = (judged: JudgedCase): boolean => dataString(judged, 'chat') === 'no-answer';

function healthyNodes(view: RunView): ReadonlySet<string | undefined> {
  const passedHealthCases = healthCases(view).filter(isPassedCase);
  return new Set(passedHealthCases.map(({ test }) => test.node));
}

/** Beside a healthy node, one that stopped responding has a problem of its own. If none is healthy, the store may have silenced them all. */
const nodesStoreMayAffect = memoizePerObject((view: RunView): ReadonlySet<string | undefined> => {
  if (healthyNodes(view).size === 0) return new Set(probedNodesOf(view));
  const unresponsive = unresponsiveTargets(view.responses);
  return new Set(probedNodesOf(view).filter((node) => !unresponsive.has(`node ${node}`)));
});

function casesStoreMayAffect(view: RunView): readonly JudgedCase[] {
  // `slowSpecs` are the user's own tests that were too slow. The diagnosis keeps them apart from the other test cases.
  const { cases, slowSpecs = [] } = view;
  return [...cases, ...slowSpecs].filter((judged) => isOnNodesOrOnNone(nodesStoreMayAffect(view), judged));
}
