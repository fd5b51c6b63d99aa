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

/** What follows from a cause without being a cause: shared by the rules. */

/** Not judged, or not to be told, because something else was in the way. Not: an effect, the budget, an interruption. */
export function isBlocked(testCase: JudgedCase): boolean {
  const { status } = testCase.verdict;
  if (status === 'unknown') return hasCode(testCase, 'inconclusive', 'in-cooldown', 'query-failed');
  if (status !== 'not-evaluated') return false;
  // Without a header that names the upstream, reach cannot be evaluated whatever the cause.
  if (hasCode(testCase, 'need-missing')) return testCase.cell.part !== 'reach';
  return (
    hasCode(testCase, 'withheld') &&
    dataIs(testCase, 'because', 'would-trip-cooldown', 'need-missing', 'known-slow', 'waited-too-long', 'not-asked')
  );
}

/** A stream that came at once, where every response is held for longer than such a stream takes elsewhere: it was complete by then. */
export const isStreamWithin = (testCase: JudgedCase, heldMs: number): boolean =>
  failedWith(testCase, 'buffered') && count(testCase, 'elsewhereMs') <= heldMs;

/** Test cases of other nodes that had nobody left to agree with. */
export const withoutPeers = (view: RunView): readonly JudgedCase[] =>
  view.cells.filter((testCase) => hasCode(testCase, 'inconclusive') && text(testCase, 'because') === 'nobody-to-compare-with');

/** Everything on a node that did not pass, the balancer's reach of it included, and those that could not be compared with it. */
export const failingOn = (view: RunView, node: string): readonly JudgedCase[] => [
  ...directCasesOn(view, node).filter((testCase) => failed(testCase) || isBlocked(testCase)),
  ...reachCases(view).filter((testCase) => testCase.cell.node === node && (failed(testCase) || isBlocked(testCase))),
  ...withoutPeers(view),
];

/**
 * Failing test cases asked through the balancer that a fault of `node` accounts for: served by it as the header says; without a header, those
 * that failed in the way (`suits`) in which the same ask fails there.
 */
export function throughBalancer(view: RunView, node: string, suits: (testCase: JudgedCase) => boolean): readonly JudgedCase[] {
  return balancerChats(view).filter((testCase) => {
    if (!didNotPass(testCase)) return false;
    const served = servedNode(testCase);
    if (served !== undefined) return served === node && (suits(testCase) || isBlocked(testCase));
    if (text(testCase, 'servedRaw') !== undefined) return false;
    return failed(testCase)
      ? suits(testCase)
      : isBlocked(testCase) && sameChatOnEachNode(view, testCase).some((twin) => twin.cell.node === node && didNotPass(twin));
  });
}

/** The same ask fails with the same code on that node, or a chat through a gateway dies where the node gives no answer. */
export const likeItsTwinOn =
  (view: RunView, node: string) =>
  (testCase: JudgedCase): boolean =>
    sameChatOnEachNode(view, testCase).some(
      (twin) => twin.cell.node === node && failed(twin) && (twin.verdict.code === testCase.verdict.code || hasCode(twin, 'no-answer')),
    );

/** Whether failures among the balancer's answers fall to these nodes: by name, or by a share that fits where no header names them. */
export function responsesFallTo(view: RunView, nodes: readonly string[]): readonly JudgedCase[] {
  const testCase = responsesCase(view);
  if (testCase === undefined || !failedWith(testCase, 'balancer-failed')) return [];
  const byNode = map(testCase, 'byNode');
  const failing = Object.keys(byNode).filter((node) => numberIn(byNode[node], 'failed') > 0);
  if (failing.length > 0) {
    const sick = (node: string): boolean => nodes.includes(node) || directCasesOn(view, node).some(failed);
    return failing.some((node) => nodes.includes(node)) && failing.every(sick) ? [testCase] : [];
  }
  const share = count(testCase, 'failed') / Math.max(1, count(testCase, 'of'));
  const expected = nodes.length / Math.max(1, nodesOf(view).length);
  return share <= Math.min(1, expected * 1.5) ? [testCase] : [];
}

/** Cache reads that had no good writer but these, or failed on what these wrote. */
export const readsFrom = (view: RunView, nodes: readonly string[]): readonly JudgedCase[] =>
  casesOf(view, 'shared-cache').filter(
    (testCase) =>
      testCase.cell.part === 'read' &&
      ((testCase.verdict.status === 'not-evaluated' && hasCode(testCase, 'need-missing')) ||
        (failedWith(testCase, 'not-served-from-cache') && nodes.includes(text(testCase, 'writer') ?? ''))),
  );
