import {
  balancerChats,
  balancerReachCases,
  balancerReadsCase,
  casesOfCheck,
  dataFieldIs,
  dataNumber,
  dataObject,
  dataString,
  didNotPass,
  directCasesOn,
  failedWith,
  hasCode,
  isFailedCase,
  numberAtKey,
  probedNodesOf,
  sameChatOnEachNode,
  servingNodeOf,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';

// One fault makes many test cases fail, or keeps them from a result. These functions select such consequences, so that the finding about
// the fault can explain them too.

/** The reasons for not sending a request (code `withheld`) that follow from an earlier problem, and not from a permission or the budget. */
const SKIP_REASONS_AFTER_FAILURE = [
  'would-trip-cooldown', // One more failed chat could make the nodes pause the provider.
  'member-down', // A first choice of its route is down.
  'need-missing', // A prerequisite is missing.
  'known-slow', // Every earlier response of the target was slow.
  'waited-too-long', // Earlier requests hung.
  'not-asked', // The run never requested it.
] as const;

/**
 * Decides whether a test case is "blocked": another failure kept it from passing or failing.
 *
 * @example
 * A chat with beta is skipped because an earlier chat with beta failed, so it is blocked.
 * A chat that is skipped for lack of a permission or of budget is not.
 */
export function isBlockedByOtherFailure(judged: JudgedCase): boolean {
  const { status } = judged.result;
  const ranWithoutResult = status === 'unknown';
  if (ranWithoutResult) return hasCode(judged, 'inconclusive', 'in-cooldown', 'query-failed');
  const wasSkipped = status === 'not-evaluated';
  if (!wasSkipped) return false;
  if (hasCode(judged, 'withheld')) return dataFieldIs(judged, 'because', ...SKIP_REASONS_AFTER_FAILURE);
  // A missing prerequisite can also be the code itself. It is taken for the effect of a failure, with one exception: the test of whether
  // the balancer reaches a node needs a header that names the node, and a healthy balancer may not send one.
  const testsBalancerReach = judged.test.part === 'reach';
  return hasCode(judged, 'need-missing') && !testsBalancerReach;
}

/**
 * True if a known delay explains why a stream arrived in one piece, so that it is no sign of buffering.
 *
 * @example
 * A stream takes 200 ms from its first to its last chunk on other nodes (`elsewhereMs`). A delay of 500 ms on this node can hide that.
 */
export const isStreamHiddenByDelay = (judged: JudgedCase, delayMs: number): boolean =>
  failedWith(judged, 'buffered') && dataNumber(judged, 'elsewhereMs') <= delayMs;

export const casesWithoutPeerNodes = (view: RunView): readonly JudgedCase[] =>
  view.cases.filter((judged) => hasCode(judged, 'inconclusive') && dataString(judged, 'because') === 'nobody-to-compare-with');

/** Returns the failed and blocked test cases of a faulty node, and those of any node that had no other node left to compare with. */
export function casesAffectedByNode(view: RunView, node: string): readonly JudgedCase[] {
  const reachCases = balancerReachCases(view).filter(({ test }) => test.node === node);
  const nodeCases = [...directCasesOn(view, node), ...reachCases];
  const failedOrBlocked = nodeCases.filter((judged) => isFailedCase(judged) || isBlockedByOtherFailure(judged));
  return [...failedOrBlocked, ...casesWithoutPeerNodes(view)];
}

/** Chats are the same if they have the same route and identity. */
const sameChatsOn = (view: RunView, node: string, chat: JudgedCase): readonly JudgedCase[] =>
  sameChatOnEachNode(view, chat).filter(({ test }) => test.node === node);

/**
 * Returns the chats through the balancer that a fault of this node explains. `matchesFault` tells whether a result is typical of the fault.
 *
 * @example
 * aisbf-3 rejects a token, and a chat through the balancer is rejected in the same way. That chat is returned if the balancer's header
 * names aisbf-3, or if there is no such header. It is not returned if the header names aisbf-1.
 */
export function balancerChatsExplainedBy(
  view: RunView,
  node: string,
  matchesFault: (judged: JudgedCase) => boolean,
): readonly JudgedCase[] {
  const isExplained = (chat: JudgedCase): boolean => {
    const servingNode = servingNodeOf(chat);
    if (servingNode === node) return matchesFault(chat) || isBlockedByOtherFailure(chat);
    // `servingNode` is set only for a node from the cluster file. `servedRaw` is the text of the header, whichever node it names.
    const wasServedByOtherNode = servingNode !== undefined || dataString(chat, 'servedRaw') !== undefined;
    if (wasServedByOtherNode) return false;
    // No header names a node, so any node may have served the chat.
    if (isFailedCase(chat)) return matchesFault(chat);
    // A blocked chat has no symptom to match, so the same chat must also go wrong directly on this node.
    return isBlockedByOtherFailure(chat) && sameChatsOn(view, node, chat).some(didNotPass);
  };
  return balancerChats(view).filter(didNotPass).filter(isExplained);
}

/**
 * Returns a predicate for chats through the balancer: the same chat must fail directly on this node, with the same code.
 * If the node gave no response, any code fits, because the balancer turns that into an error of its own.
 */
export function failsLikeDirectChatOn(view: RunView, node: string): (chat: JudgedCase) => boolean {
  return (chat) => {
    const directFailures = sameChatsOn(view, node, chat).filter(isFailedCase);
    return directFailures.some((failure) => failure.result.code === chat.result.code || hasCode(failure, 'no-answer'));
  };
}

/** Failures through the balancer may exceed the faulty nodes' share of the traffic by this factor, and still be blamed on those nodes. */
const FAILURE_RATE_TOLERANCE = 1.5;

/**
 * One test case sends many read requests through the balancer and counts the failures. Returns that test case if these faulty nodes
 * explain its failures, and an empty list otherwise.
 *
 * @example
 * 1 of 3 nodes is faulty, and the balancer names no nodes. That explains 10 failures in 30 reads, but not 20: the limit is 1.5 * 1/3.
 */
export function balancerReadsExplainedBy(view: RunView, faultyNodes: readonly string[]): readonly JudgedCase[] {
  const reads = balancerReadsCase(view);
  if (reads === undefined || !failedWith(reads, 'balancer-failed')) return [];
  // These counts cover only the responses whose node is known. If no failure is among them, only the overall rate can be judged.
  const countsByNode = dataObject(reads, 'byNode');
  const nodesWithFailedReads = Object.keys(countsByNode).filter((node) => numberAtKey(countsByNode[node], 'failed') > 0);
  const isExplained =
    nodesWithFailedReads.length > 0
      ? explainsNamedNodes(view, faultyNodes, nodesWithFailedReads)
      : explainsFailureRate(view, faultyNodes, reads);
  return isExplained ? [reads] : [];
}

/** True if a faulty node is among the nodes with failed reads, and each of the others has a failure of its own to explain its reads. */
function explainsNamedNodes(view: RunView, faultyNodes: readonly string[], nodesWithFailedReads: readonly string[]): boolean {
  const otherNodes = nodesWithFailedReads.filter((node) => !faultyNodes.includes(node));
  const hasFaultyNode = nodesWithFailedReads.some((node) => faultyNodes.includes(node));
  return hasFaultyNode && otherNodes.every((node) => directCasesOn(view, node).some(isFailedCase));
}

function explainsFailureRate(view: RunView, faultyNodes: readonly string[], reads: JudgedCase): boolean {
  const failureRate = dataNumber(reads, 'failed') / Math.max(1, dataNumber(reads, 'of'));
  const trafficShare = faultyNodes.length / Math.max(1, probedNodesOf(view).length);
  return failureRate <= Math.min(1, trafficShare * FAILURE_RATE_TOLERANCE);
}

/**
 * The check `shared-cache` lets one node write a cache entry, and the others read it. Returns the reads that missed an entry which one
 * of these nodes should have written, and those that were skipped because no node wrote one.
 */
export function cacheReadsDependingOn(view: RunView, nodes: readonly string[]): readonly JudgedCase[] {
  const reads = casesOfCheck(view, 'shared-cache').filter(({ test }) => test.part === 'read');
  return reads.filter((read) => {
    const hadNoWriter = read.result.status === 'not-evaluated' && hasCode(read, 'need-missing');
    const missedEntry = failedWith(read, 'not-served-from-cache') && nodes.includes(dataString(read, 'writer') ?? '');
    return hadNoWriter || missedEntry;
  });
}
