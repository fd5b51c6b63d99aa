import { generalEvidenceIn } from '../../checks/core/judging.js';
import { casesOf, groupedBy, hasCode, servedNode, text, texts } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { oncePer } from '../../model/once.js';
import { SPECS_CHECK, type Spec } from '../../model/spec.js';
import { specOf } from '../../specs/spec-of.js';

export const specOfCase = ({ ctx }: RunView, { cell }: JudgedCase): Spec | undefined => specOf(ctx.cluster, cell);

/** A user's own check may have the id `specs` too, in a cluster without specs. */
export const specCases = (view: RunView): readonly JudgedCase[] => (view.ctx.cluster.specs === undefined ? [] : casesOf(view, SPECS_CHECK));

export const casesBySpec = oncePer((view: RunView) => groupedBy(specCases(view), ({ cell }) => cell.part));

/** Returns the run as the built-in rules see it. They know what their own requests should return, but not what a spec asks for. */
export function withoutSpecs<V extends RunView>(view: V): V {
  if (specCases(view).length === 0) return view;
  const cells = view.cells.filter(({ cell }) => cell.check !== SPECS_CHECK);
  const seen = generalEvidenceIn(view.seen);
  return { ...view, cells, seen, ...(view.vantages && { vantages: view.vantages.map(withoutSpecs) }) };
}

/** Whether a test failed for an error or for time, and not for the content of a well-formed response. */
export const hasError = (testCase: JudgedCase): boolean => !hasCode(testCase, 'unmet-expectation', 'differs');

/** Returns the nodes on which the failed step ran. The list is empty for a store, and for a balancer that does not name the node. */
export function failingNodes(testCase: JudgedCase): readonly string[] {
  const served = text(testCase, 'servedNode');
  return texts(testCase, 'failedOn').flatMap((target) => (target === 'balancer' ? (served ?? []) : target));
}

/** Whether a failure may be the fault of these nodes: the test began on one of them, or its step failed only there. */
export function involves(testCase: JudgedCase, nodes: readonly string[]): boolean {
  const failing = failingNodes(testCase);
  const origin = testCase.cell.node ?? servedNode(testCase);
  return (origin !== undefined && nodes.includes(origin)) || (failing.length > 0 && failing.every((node) => nodes.includes(node)));
}

export const isOnUnknownNode = (testCase: JudgedCase): boolean => testCase.cell.entry === 'balancer' && servedNode(testCase) === undefined;
