import { probedNodesOf } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { memoizePerObject } from '../../model/once.js';
import type { PatternName } from '../../model/pattern-name.js';
import { failurePatternOf } from '../../patterns/failure-pattern.js';
import { failurePatternAt, requestSeriesOfComponent } from './failure-patterns.js';
import { brokenNodes, nodesOnOtherDatabase, nodesWithoutAuth, reachableTokenCheckingNodes, unreachableNodes } from './node-states.js';

// These predicates tell in which state the node of a test case is. They are false for a test case that names no node.

const tokenCheckingNodes = memoizePerObject((view: RunView) => new Set(reachableTokenCheckingNodes(view)));

const isOnOneOf = (nodes: ReadonlySet<string>, { test: { node } }: JudgedCase): boolean => node !== undefined && nodes.has(node);

export const hasOneNode = (view: RunView): boolean => probedNodesOf(view).length === 1;

/** True if the node is reachable and checks tokens, so that its responses are evidence about a token. */
export const isOnTokenCheckingNode = (view: RunView, judged: JudgedCase): boolean => isOnOneOf(tokenCheckingNodes(view), judged);

export const isOnNodeWithoutAuth = (view: RunView, judged: JudgedCase): boolean => isOnOneOf(nodesWithoutAuth(view), judged);

export const isOnUnreachableNode = (view: RunView, judged: JudgedCase): boolean => isOnOneOf(unreachableNodes(view), judged);

/** True if the node never responds, or completes no chat. */
export const isOnBrokenNode = (view: RunView, judged: JudgedCase): boolean => isOnOneOf(brokenNodes(view), judged);

/** True if the node does not use the shared MySQL database. */
export const isOnOtherDatabase = (view: RunView, judged: JudgedCase): boolean => isOnOneOf(nodesOnOtherDatabase(view), judged);

/**
 * Returns the pattern of the failures on the test case's node, such as `always`, `outages` or `stopped` (it worked, and then failed to the end).
 * The pattern covers all requests that reached the node, through the balancer too. Successes through it must not hide that the node has
 * stopped at its own address, so that is tested first. The result is undefined if no request failed.
 *
 * @example
 * aisbf-3 refuses every connection to its own address from the middle of the run on, while the balancer still reaches it: `stopped`.
 */
export function nodePatternOf(view: RunView, judged: JudgedCase): PatternName | undefined {
  if (isOnOneOf(nodesStoppedAtOwnAddress(view), judged)) return 'stopped';
  return failurePatternAt(view, 'node', judged.test.node);
}

const nodesStoppedAtOwnAddress = memoizePerObject(
  (view: RunView): ReadonlySet<string> => new Set(probedNodesOf(view).filter((node) => hasStoppedAtOwnAddress(view, node))),
);

function hasStoppedAtOwnAddress(view: RunView, node: string): boolean {
  const requests = requestSeriesOfComponent(view, 'node', node)?.samples ?? [];
  const directRequests = requests.filter(({ exchange }) => exchange?.request.to.kind === 'node');
  return failurePatternOf(directRequests)?.pattern === 'stopped';
}
