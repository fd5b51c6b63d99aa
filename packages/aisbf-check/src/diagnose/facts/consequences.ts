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

/** Failures through the balancer may exceed the faulty nodes' share of the traffic by this factor, and still be blamed on those nodes. */
const FAILURE_RATE_TOLERANCE = 1.5;

/** True if another failure kept the test case from reaching a result. This is false if a permission, the budget or an interruption did. */
export function isBlockedByOtherFailure(testCase: JudgedCase): boolean {
  const { status } = testCase.verdict;
  if (status === 'unknown') return hasCode(testCase, 'inconclusive', 'in-cooldown', 'query-failed');
  if (status !== 'not-evaluated') return false;
  // A reach test case may lack only the header that names the serving node.
  if (hasCode(testCase, 'need-missing')) return testCase.cell.part !== 'reach';
  return (
    hasCode(testCase, 'withheld') &&
    dataFieldIs(testCase, 'because', 'would-trip-cooldown', 'need-missing', 'known-slow', 'waited-too-long', 'not-asked')
  );
}

/** True if a delay of `delayMs` explains why a stream arrived in one piece: on other targets, the whole stream takes no longer than that. */
export const isStreamHiddenByDelay = (testCase: JudgedCase, delayMs: number): boolean =>
  failedWith(testCase, 'buffered') && dataNumber(testCase, 'elsewhereMs') <= delayMs;

/** Returns the test cases that are inconclusive because no other node was left to compare with. */
export const casesWithoutPeerNodes = (view: RunView): readonly JudgedCase[] =>
  view.cells.filter((testCase) => hasCode(testCase, 'inconclusive') && dataString(testCase, 'because') === 'nobody-to-compare-with');

/** Returns the failed and blocked test cases of a node. Test cases of other nodes are included if they had no node left to compare with. */
export const casesAffectedByNode = (view: RunView, node: string): readonly JudgedCase[] => [
  ...directCasesOn(view, node).filter((testCase) => isFailedCase(testCase) || isBlockedByOtherFailure(testCase)),
  ...balancerReachCases(view).filter(
    (testCase) => testCase.cell.node === node && (isFailedCase(testCase) || isBlockedByOtherFailure(testCase)),
  ),
  ...casesWithoutPeerNodes(view),
];

export function balancerChatsExplainedBy(
  view: RunView,
  node: string,
  matchesFault: (testCase: JudgedCase) => boolean,
): readonly JudgedCase[] {
  return balancerChats(view).filter((testCase) => {
    if (!didNotPass(testCase)) return false;
    const servingNode = servingNodeOf(testCase);
    if (servingNode !== undefined) return servingNode === node && (matchesFault(testCase) || isBlockedByOtherFailure(testCase));
    const wasServedByUndeclaredNode = dataString(testCase, 'servedRaw') !== undefined;
    if (wasServedByUndeclaredNode) return false;
    // The serving node is unknown. A blocked chat then counts only if the same chat does not pass directly on the faulty node.
    if (isFailedCase(testCase)) return matchesFault(testCase);
    return (
      isBlockedByOtherFailure(testCase) &&
      sameChatOnEachNode(view, testCase).some((directChat) => directChat.cell.node === node && didNotPass(directChat))
    );
  });
}

export const failsLikeDirectChatOn =
  (view: RunView, node: string) =>
  (testCase: JudgedCase): boolean =>
    sameChatOnEachNode(view, testCase).some(
      (directChat) =>
        directChat.cell.node === node &&
        isFailedCase(directChat) &&
        (directChat.verdict.code === testCase.verdict.code || hasCode(directChat, 'no-answer')),
    );

/** Returns the test case that sums up the reads through the balancer, if these nodes explain its failures. */
export function balancerReadsExplainedBy(view: RunView, nodes: readonly string[]): readonly JudgedCase[] {
  const testCase = balancerReadsCase(view);
  if (testCase === undefined || !failedWith(testCase, 'balancer-failed')) return [];
  const byNode = dataObject(testCase, 'byNode');
  const nodesWithFailedReads = Object.keys(byNode).filter((node) => numberAtKey(byNode[node], 'failed') > 0);
  if (nodesWithFailedReads.length > 0) {
    const isFaulty = (node: string): boolean => nodes.includes(node) || directCasesOn(view, node).some(isFailedCase);
    return nodesWithFailedReads.some((node) => nodes.includes(node)) && nodesWithFailedReads.every(isFaulty) ? [testCase] : [];
  }
  // No response names a failing node, so the failure rate must fit these nodes' share of the traffic.
  const failureRate = dataNumber(testCase, 'failed') / Math.max(1, dataNumber(testCase, 'of'));
  const trafficShare = nodes.length / Math.max(1, probedNodesOf(view).length);
  return failureRate <= Math.min(1, trafficShare * FAILURE_RATE_TOLERANCE) ? [testCase] : [];
}

/** Returns the cache reads that had no working writer, or that missed an entry written by one of these nodes. */
export const cacheReadsDependingOn = (view: RunView, nodes: readonly string[]): readonly JudgedCase[] =>
  casesOfCheck(view, 'shared-cache').filter((testCase) => {
    if (testCase.cell.part !== 'read') return false;
    const hadNoWriter = testCase.verdict.status === 'not-evaluated' && hasCode(testCase, 'need-missing');
    const missedEntry = failedWith(testCase, 'not-served-from-cache') && nodes.includes(dataString(testCase, 'writer') ?? '');
    return hadNoWriter || missedEntry;
  });
