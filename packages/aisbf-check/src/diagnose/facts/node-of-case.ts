import { probedNodesOf } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { memoizePerObject } from '../../model/once.js';
import type { PatternName } from '../../model/pattern-name.js';
import { failurePatternOf } from '../../patterns/failure-pattern.js';
import { failurePatternAt, requestSeriesOfComponent } from './failure-patterns.js';
import { brokenNodes, nodesOnOtherDatabase, nodesWithAuthSignal, nodesWithoutAuth, unreachableNodes } from './node-states.js';

const tokenCheckingNodes = memoizePerObject((view: RunView) => new Set(nodesWithAuthSignal(view)));

const isOnOneOf = (nodes: ReadonlySet<string>, { cell: { node } }: JudgedCase): boolean => node !== undefined && nodes.has(node);

export const hasOneNode = (view: RunView): boolean => probedNodesOf(view).length === 1;

export const isOnTokenCheckingNode = (view: RunView, testCase: JudgedCase): boolean => isOnOneOf(tokenCheckingNodes(view), testCase);

export const isOnNodeWithoutAuth = (view: RunView, testCase: JudgedCase): boolean => isOnOneOf(nodesWithoutAuth(view), testCase);

export const isOnUnreachableNode = (view: RunView, testCase: JudgedCase): boolean => isOnOneOf(unreachableNodes(view), testCase);

export const isOnBrokenNode = (view: RunView, testCase: JudgedCase): boolean => isOnOneOf(brokenNodes(view), testCase);

export const isOnOtherDatabase = (view: RunView, testCase: JudgedCase): boolean => isOnOneOf(nodesOnOtherDatabase(view), testCase);

/** Returns the nodes that stopped responding at their own address. Requests through the balancer are ignored: they may still reach the node. */
const nodesStoppedDirectly = memoizePerObject((view: RunView): ReadonlySet<string> => {
  const directRequestsTo = (node: string) =>
    requestSeriesOfComponent(view, 'node', node)?.samples.filter(({ exchange }) => exchange?.request.to.kind === 'node') ?? [];
  return new Set(probedNodesOf(view).filter((node) => failurePatternOf(directRequestsTo(node))?.pattern === 'stopped'));
});

export const nodePatternOf = (view: RunView, testCase: JudgedCase): PatternName | undefined =>
  isOnOneOf(nodesStoppedDirectly(view), testCase) ? 'stopped' : failurePatternAt(view, 'node', testCase.cell.node);
