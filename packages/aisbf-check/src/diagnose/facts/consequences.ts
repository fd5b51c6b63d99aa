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

/** The run does not send a probe for these reasons if something went wrong earlier. */
const SKIP_REASONS_AFTER_FAILURE = ['would-trip-cooldown', 'need-missing', 'known-slow', 'waited-too-long', 'not-asked'] as const;

/**
 * Decides whether a test case is "blocked": another failure kept it from passing or failing.
 *
 * @example
 * A chat with beta is skipped because an earlier chat with beta failed, so it is blocked.
 * A chat that is skipped for lack of a permission or of budget is not.
 */
export function isBlockedByOtherFailure(testCase: JudgedCase): boolean {
  const { status } = testCase.verdict;
  if (status === 'unknown') return hasCode(testCase, 'inconclusive', 'in-cooldown', 'query-failed');
  if (status !== 'not-evaluated') return false;
  // The part `reach` tests whether the balancer uses a node. It may lack only the header that names the node, which is no failure.
  if (hasCode(testCase, 'need-missing')) return testCase.cell.part !== 'reach';
  return hasCode(testCase, 'withheld') && dataFieldIs(testCase, 'because', ...SKIP_REASONS_AFTER_FAILURE);
}

/**
 * True if a known delay explains why a stream arrived in one piece, so that it is no sign of buffering.
 *
 * @example
 * A stream takes 200 ms from its first to its last chunk on other nodes (`elsewhereMs`). A delay of 500 ms on this node can hide that.
 */
export const isStreamHiddenByDelay = (testCase: JudgedCase, delayMs: number): boolean =>
  failedWith(testCase, 'buffered') && dataNumber(testCase, 'elsewhereMs') <= delayMs;

/** Returns the test cases that are inconclusive because no other node was left to compare with. */
export const casesWithoutPeerNodes = (view: RunView): readonly JudgedCase[] =>
  view.cells.filter((testCase) => hasCode(testCase, 'inconclusive') && dataString(testCase, 'because') === 'nobody-to-compare-with');

/** Returns the failed and blocked test cases of a node. Test cases of other nodes are included if they had no node left to compare with. */
export function casesAffectedByNode(view: RunView, node: string): readonly JudgedCase[] {
  const reachCases = balancerReachCases(view).filter(({ cell }) => cell.node === node);
  const nodeCases = [...directCasesOn(view, node), ...reachCases];
  const failedOrBlocked = nodeCases.filter((testCase) => isFailedCase(testCase) || isBlockedByOtherFailure(testCase));
  return [...failedOrBlocked, ...casesWithoutPeerNodes(view)];
}

/** Returns the test cases that send the same chat, by route and identity, directly to the node. */
const sameChatsOn = (view: RunView, node: string, chat: JudgedCase): readonly JudgedCase[] =>
  sameChatOnEachNode(view, chat).filter(({ cell }) => cell.node === node);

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
  matchesFault: (testCase: JudgedCase) => boolean,
): readonly JudgedCase[] {
  const isExplained = (chat: JudgedCase): boolean => {
    const servingNode = servingNodeOf(chat);
    if (servingNode === node) return matchesFault(chat) || isBlockedByOtherFailure(chat);
    // `servedRaw` is the text of the header, which may name a node that the cluster file does not declare.
    const wasServedByOtherNode = servingNode !== undefined || dataString(chat, 'servedRaw') !== undefined;
    if (wasServedByOtherNode) return false;
    // Any node may have served the chat. A blocked chat shows no symptom, so the same chat must also go wrong directly on this node.
    if (isFailedCase(chat)) return matchesFault(chat);
    return isBlockedByOtherFailure(chat) && sameChatsOn(view, node, chat).some(didNotPass);
  };
  return balancerChats(view).filter(didNotPass).filter(isExplained);
}

/**
 * Returns a test for chats through the balancer: the same chat must fail directly on this node, with the same code.
 * If the node gave no response, any code fits, because the balancer turns that into an error of its own.
 */
export function failsLikeDirectChatOn(view: RunView, node: string): (chat: JudgedCase) => boolean {
  return (chat) => {
    const directFailures = sameChatsOn(view, node, chat).filter(isFailedCase);
    return directFailures.some((failure) => failure.verdict.code === chat.verdict.code || hasCode(failure, 'no-answer'));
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
  const countsByNode = dataObject(reads, 'byNode');
  const nodesWithFailedReads = Object.keys(countsByNode).filter((node) => numberAtKey(countsByNode[node], 'failed') > 0);
  const isExplained =
    nodesWithFailedReads.length > 0
      ? explainsNamedNodes(view, faultyNodes, nodesWithFailedReads)
      : explainsFailureRate(view, faultyNodes, reads);
  return isExplained ? [reads] : [];
}

/** True if a faulty node is among the nodes with failed reads, and each of the others also fails when it is called directly. */
function explainsNamedNodes(view: RunView, faultyNodes: readonly string[], nodesWithFailedReads: readonly string[]): boolean {
  const otherNodes = nodesWithFailedReads.filter((node) => !faultyNodes.includes(node));
  const hasFaultyNode = otherNodes.length < nodesWithFailedReads.length;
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
  const reads = casesOfCheck(view, 'shared-cache').filter(({ cell }) => cell.part === 'read');
  return reads.filter((read) => {
    const hadNoWriter = read.verdict.status === 'not-evaluated' && hasCode(read, 'need-missing');
    const missedEntry = failedWith(read, 'not-served-from-cache') && nodes.includes(dataString(read, 'writer') ?? '');
    return hadNoWriter || missedEntry;
  });
}
