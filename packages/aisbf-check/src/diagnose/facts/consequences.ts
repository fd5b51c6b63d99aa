import {
  balancerChats,
  casesOf,
  count,
  dataIs,
  didNotPass,
  directCasesOn,
  failed,
  failedWith,
  hasCode,
  map,
  nodesOf,
  numberIn,
  reachCases,
  responsesCase,
  sameChatOnEachNode,
  servedNode,
  text,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';

// Finds the test cases that are only side effects of a fault, so that a rule can mark them as explained. A test case has its identifying
// fields in `cell` and its result in `verdict`. A "reach" test case checks that the balancer sends requests to one node.

/** Failures through the balancer may exceed the faulty nodes' share of the traffic by this factor, and still be blamed on those nodes. */
const FAILURE_RATE_TOLERANCE = 1.5;

/** True if another failure kept the test case from reaching a result. A missing permission, the budget and an interruption do not count. */
export function isBlocked(testCase: JudgedCase): boolean {
  const { status } = testCase.verdict;
  if (status === 'unknown') return hasCode(testCase, 'inconclusive', 'in-cooldown', 'query-failed');
  if (status !== 'not-evaluated') return false;
  // `need-missing` means that a prerequisite is missing. A reach test case may simply lack the header that names the serving node.
  if (hasCode(testCase, 'need-missing')) return testCase.cell.part !== 'reach';
  // `withheld` means that the run did not send the request.
  return (
    hasCode(testCase, 'withheld') &&
    dataIs(testCase, 'because', 'would-trip-cooldown', 'need-missing', 'known-slow', 'waited-too-long', 'not-asked')
  );
}

/** True if a stream arrived in one piece because responses are delayed by `heldMs`, which is longer than the stream takes elsewhere. */
export const isStreamWithin = (testCase: JudgedCase, heldMs: number): boolean =>
  failedWith(testCase, 'buffered') && count(testCase, 'elsewhereMs') <= heldMs;

/** Returns the test cases that are inconclusive because no other node was left to compare with. */
export const withoutPeers = (view: RunView): readonly JudgedCase[] =>
  view.cells.filter((testCase) => hasCode(testCase, 'inconclusive') && text(testCase, 'because') === 'nobody-to-compare-with');

/** Returns the failed and blocked test cases of a node, including its reach test cases, and all that had no node left to compare with. */
export const failingOn = (view: RunView, node: string): readonly JudgedCase[] => [
  ...directCasesOn(view, node).filter((testCase) => failed(testCase) || isBlocked(testCase)),
  ...reachCases(view).filter((testCase) => testCase.cell.node === node && (failed(testCase) || isBlocked(testCase))),
  ...withoutPeers(view),
];

/**
 * Returns the chats through the balancer that a fault of `node` explains: those that are blocked or whose failure `matchesFault`. If a header
 * names the serving node, it must be this one. Without that header, a blocked chat counts only if it does not pass directly on the node.
 */
export function throughBalancer(view: RunView, node: string, matchesFault: (testCase: JudgedCase) => boolean): readonly JudgedCase[] {
  return balancerChats(view).filter((testCase) => {
    if (!didNotPass(testCase)) return false;
    const served = servedNode(testCase);
    if (served !== undefined) return served === node && (matchesFault(testCase) || isBlocked(testCase));
    // The header names an upstream that is no declared node.
    if (text(testCase, 'servedRaw') !== undefined) return false;
    return failed(testCase)
      ? matchesFault(testCase)
      : isBlocked(testCase) && sameChatOnEachNode(view, testCase).some((twin) => twin.cell.node === node && didNotPass(twin));
  });
}

/** Returns a predicate: the same chat, sent directly to the node, fails with the same code or gets no response. */
export const failsLikeDirectChatOn =
  (view: RunView, node: string) =>
  (testCase: JudgedCase): boolean =>
    sameChatOnEachNode(view, testCase).some(
      (twin) => twin.cell.node === node && failed(twin) && (twin.verdict.code === testCase.verdict.code || hasCode(twin, 'no-answer')),
    );

/** Returns the test case that sums up the reads through the balancer, if these nodes explain its failures. */
export function balancerReadsExplainedBy(view: RunView, nodes: readonly string[]): readonly JudgedCase[] {
  const testCase = responsesCase(view);
  if (testCase === undefined || !failedWith(testCase, 'balancer-failed')) return [];
  const byNode = map(testCase, 'byNode');
  const failing = Object.keys(byNode).filter((node) => numberIn(byNode[node], 'failed') > 0);
  if (failing.length > 0) {
    const isFaulty = (node: string): boolean => nodes.includes(node) || directCasesOn(view, node).some(failed);
    return failing.some((node) => nodes.includes(node)) && failing.every(isFaulty) ? [testCase] : [];
  }
  // No response names a failing node, so the failure rate must fit these nodes' share of the traffic.
  const share = count(testCase, 'failed') / Math.max(1, count(testCase, 'of'));
  const expected = nodes.length / Math.max(1, nodesOf(view).length);
  return share <= Math.min(1, expected * FAILURE_RATE_TOLERANCE) ? [testCase] : [];
}

/** Returns the cache reads that had no working writer, or that missed an entry written by one of these nodes. */
export const readsFrom = (view: RunView, nodes: readonly string[]): readonly JudgedCase[] =>
  casesOf(view, 'shared-cache').filter((testCase) => {
    if (testCase.cell.part !== 'read') return false;
    const hadNoWriter = testCase.verdict.status === 'not-evaluated' && hasCode(testCase, 'need-missing');
    const missedEntry = failedWith(testCase, 'not-served-from-cache') && nodes.includes(text(testCase, 'writer') ?? '');
    return hadNoWriter || missedEntry;
  });
