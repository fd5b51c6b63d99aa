import { uniq } from 'es-toolkit';
import { groupedBy, isFailedCase } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Finding } from '../../model/finding.js';
import { fingerprintOf } from '../../model/fingerprint.js';
import type { Assessment } from '../../report/assessment.js';
import { declaredSpecNameOf } from '../../specs/short-forms.js';

/** Specs, each with some of the nodes that it runs on. The empty name stands for the balancer and the stores. */
export type SpecsOnNodes = readonly { readonly spec: string; readonly nodes: readonly string[] }[];

function specsOnNodes(testCases: readonly JudgedCase[], { ctx }: RunView): SpecsOnNodes {
  const bySpec = groupedBy(testCases, ({ cell }) => declaredSpecNameOf(ctx.cluster, cell));
  return [...bySpec].flatMap(([spec, tests]) =>
    spec === undefined ? [] : [{ spec, nodes: uniq(tests.map(({ cell }) => cell.node ?? '')) }],
  );
}

export function testedSpecs({ view }: Assessment): SpecsOnNodes {
  const evaluated = view.cells.filter(({ verdict: { status } }) => status === 'pass' || status === 'fail');
  return specsOnNodes(evaluated, view);
}

/** Returns the failed specs without which a run cannot see a finding. There are none if a check shows the finding too. */
export function specsThatShow(finding: Finding, { view, causes }: Assessment): SpecsOnNodes {
  const fingerprint = fingerprintOf(finding);
  const failures = view.cells
    .filter(isFailedCase)
    .filter(({ id }) => causes.get(id)?.some((cause) => fingerprintOf(cause) === fingerprint));
  const isShownByCheck = failures.some(({ cell }) => declaredSpecNameOf(view.ctx.cluster, cell) === undefined);
  return isShownByCheck ? [] : specsOnNodes(failures, view);
}

/** Whether each failed spec was tested again on a node where it failed. If those nodes are unknown, any node counts. */
export function areTestedAgain(failed: SpecsOnNodes, tested: SpecsOnNodes): boolean {
  return failed.every(({ spec, nodes }) =>
    tested.find((later) => later.spec === spec)?.nodes.some((node) => nodes.length === 0 || nodes.includes(node)),
  );
}
