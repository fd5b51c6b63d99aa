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

// Finds the test cases that are only side effects of a fault, so that a rule can mark them as explained. A test case has its identifying
// fields in `cell` and its result in `verdict`. A "reach" test case checks that the balancer sends requests to one node.

/** Failures through the balancer may exceed the faulty nodes' share of the traffic by this factor, and still be blamed on those nodes. */
const FAILURE_RATE_TOLERANCE = 1.5;

/** True if another failure kept the test case from reaching a result. A missing permission, the budget and an interruption do not count. */
export function isBlockedByOtherFailure(testCase: JudgedCase): boolean {
  const { status } = testCase.verdict;
  if (status === 'unknown') return hasCode(testCase, 'inconclusive', 'in-cooldown', 'query-failed');
  if (status !== 'not-evaluated') return false;
  // `need-missing` means that a prerequisite is missing. A reach test case may simply lack the header that names the serving node.
  if (hasCode(testCase, 'need-missing')) return testCase.cell.part !== 'reach';
  // `withheld` means that the run did not send the request.
  return (
    hasCode(testCase, 'withheld') &&
    dataFieldIs(testCase, 'because', 'would-trip-cooldown', 'need-missing', 'known-slow', 'waited-too-long', 'not-asked')
  );
}

/** True if a stream arrived in one piece because responses are delayed by `heldMs`, which is longer than the stream takes elsewhere. */
export const isStreamHiddenByDelay = (testCase: JudgedCase, heldMs: number): boolean =>
  failedWith(testCase, 'buffered') && dataNumber(testCase, 'elsewhereMs') <= heldMs;

/** Returns the test cases that are inconclusive because no other node was left to compare with. */
export const casesWithoutPeerNodes = (view: RunView): readonly JudgedCase[] =>
  view.cells.filter((testCase) => hasCode(testCase, 'inconclusive') && dataString(testCase, 'because') === 'nobody-to-compare-with');

/** Returns the failed and blocked test cases of a node, including its reach test cases, and all that had no node left to compare with. */
export const casesAffectedByNode = (view: RunView, node: string): readonly JudgedCase[] => [
  ...directCasesOn(view, node).filter((testCase) => isFailedCase(testCase) || isBlockedByOtherFailure(testCase)),
  ...balancerReachCases(view).filter(
    (testCase) => testCase.cell.node === node && (isFailedCase(testCase) || isBlockedByOtherFailure(testCase)),
  ),
  ...casesWithoutPeerNodes(view),
];

/**
 * Returns the chats through the balancer that a fault of `node` explains: those that are blocked or whose failure `matchesFault`. If a header
 * names the serving node, it must be this one. Without that header, a blocked chat counts only if it does not pass directly on the node.
 */
export function balancerChatsExplainedBy(
  view: RunView,
  node: string,
  matchesFault: (testCase: JudgedCase) => boolean,
): readonly JudgedCase[] {
  return balancerChats(view).filter((testCase) => {
    if (!didNotPass(testCase)) return false;
    const served = servingNodeOf(testCase);
    if (served !== undefined) return served === node && (matchesFault(testCase) || isBlockedByOtherFailure(testCase));
    // The header names an upstream that is no declared node.
    if (dataString(testCase, 'servedRaw') !== undefined) return false;
    return isFailedCase(testCase)
      ? matchesFault(testCase)
      : isBlockedByOtherFailure(testCase) && sameChatOnEachNode(view, testCase).some((twin) => twin.cell.node === node && didNotPass(twin));
  });
}

/** Returns a predicate: the same chat, sent directly to the node, fails with the same code or gets no response. */
export const failsLikeDirectChatOn =
  (view: RunView, node: string) =>
  (testCase: JudgedCase): boolean =>
    sameChatOnEachNode(view, testCase).some(
      (twin) =>
        twin.cell.node === node && isFailedCase(twin) && (twin.verdict.code === testCase.verdict.code || hasCode(twin, 'no-answer')),
    );

/** Returns the test case that sums up the reads through the balancer, if these nodes explain its failures. */
export function balancerReadsExplainedBy(view: RunView, nodes: readonly string[]): readonly JudgedCase[] {
  const testCase = balancerReadsCase(view);
  if (testCase === undefined || !failedWith(testCase, 'balancer-failed')) return [];
  const byNode = dataObject(testCase, 'byNode');
  const failing = Object.keys(byNode).filter((node) => numberAtKey(byNode[node], 'failed') > 0);
  if (failing.length > 0) {
    const isFaulty = (node: string): boolean => nodes.includes(node) || directCasesOn(view, node).some(isFailedCase);
    return failing.some((node) => nodes.includes(node)) && failing.every(isFaulty) ? [testCase] : [];
  }
  // No response names a failing node, so the failure rate must fit these nodes' share of the traffic.
  const share = dataNumber(testCase, 'failed') / Math.max(1, dataNumber(testCase, 'of'));
  const expected = nodes.length / Math.max(1, probedNodesOf(view).length);
  return share <= Math.min(1, expected * FAILURE_RATE_TOLERANCE) ? [testCase] : [];
}

/** Returns the cache reads that had no working writer, or that missed an entry written by one of these nodes. */
export const cacheReadsDependingOn = (view: RunView, nodes: readonly string[]): readonly JudgedCase[] =>
  casesOfCheck(view, 'shared-cache').filter((testCase) => {
    if (testCase.cell.part !== 'read') return false;
    const hadNoWriter = testCase.verdict.status === 'not-evaluated' && hasCode(testCase, 'need-missing');
    const missedEntry = failedWith(testCase, 'not-served-from-cache') && nodes.includes(dataString(testCase, 'writer') ?? '');
    return hadNoWriter || missedEntry;
  });
