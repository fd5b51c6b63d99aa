import { casesOfCheck, dataString, dataStrings, groupedBy, hasCode, servingNodeOf } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { memoizePerObject } from '../../model/once.js';
import { SPECS_CHECK, type Spec } from '../../model/spec.js';
import { specOf } from '../../specs/spec-of.js';
import { decisiveChat, isWrittenByNode } from './chats.js';

export const specOfCase = ({ ctx }: RunView, { cell }: JudgedCase): Spec | undefined => specOf(ctx.cluster, cell);

/** Without declared specs there are none, even if a user's own check has the id `specs`. */
export const specCases = (view: RunView): readonly JudgedCase[] =>
  view.ctx.cluster.specs === undefined ? [] : casesOfCheck(view, SPECS_CHECK);

export const casesBySpec = memoizePerObject((view: RunView) => groupedBy(specCases(view), ({ cell }) => cell.part));

/** True for the test of a spec that the rules see as the call of a route. */
export const isCallOfSpec = ({ id, cell }: JudgedCase): boolean => cell.check !== SPECS_CHECK && id.startsWith(`${SPECS_CHECK}/`);

/** Whether a failed test got an error or a late response, as opposed to a well-formed response with the wrong content. */
export const hasError = (testCase: JudgedCase): boolean => !hasCode(testCase, 'unmet-expectation', 'differs');

/** Returns the nodes on which the failed step ran. The list is empty for a store, and for a balancer that does not name the node. */
export function nodesOfFailedStep(testCase: JudgedCase): readonly string[] {
  const served = dataString(testCase, 'servedNode');
  return dataStrings(testCase, 'failedOn').flatMap((target) => (target === 'balancer' ? (served ?? []) : target));
}

/** Whether a failure may be the fault of these nodes: the test began on one of them, or its step failed only there. */
export function mayBeCausedByNodes(testCase: JudgedCase, nodes: readonly string[]): boolean {
  const failing = nodesOfFailedStep(testCase);
  const origin = testCase.cell.node ?? servingNodeOf(testCase);
  return (origin !== undefined && nodes.includes(origin)) || (failing.length > 0 && failing.every((node) => nodes.includes(node)));
}

export const isOnUnknownNode = (testCase: JudgedCase): boolean =>
  testCase.cell.entry === 'balancer' && servingNodeOf(testCase) === undefined;

export function isResponseWrittenByNode(view: RunView, testCase: JudgedCase): boolean {
  const chat = decisiveChat(view, testCase);
  return chat !== undefined && isWrittenByNode(chat);
}
