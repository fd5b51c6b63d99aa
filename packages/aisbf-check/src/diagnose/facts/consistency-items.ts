import {
  casesOfCheck,
  casesWithIds,
  dataNumber,
  failedWith,
  groupedBy,
  isFailedCase,
  isOfCheck,
  isPassedCase,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { CaseId } from '../../model/case-id.js';
import { memoizePerObject } from '../../model/once.js';
import { CONSISTENCY_CHECK, NOBODY, SPECS_CHECK } from '../../model/spec.js';
import { specsOfItems } from '../../specs/consistency-items.js';

/** Returns the `consistency` items of a run as if they were its only specs. Their tests keep their ids. */
export const itemsAsSpecs = memoizePerObject((view: RunView): RunView => {
  const { ctx } = view;
  const specs = specsOfItems(ctx.cluster);
  const cells = casesOfCheck(view, CONSISTENCY_CHECK).flatMap((test): readonly JudgedCase[] => {
    const spec = specs.get(test.cell.part ?? '');
    if (spec === undefined) return [];
    const [identity = NOBODY] = spec.identities;
    return [
      { ...test, cell: { ...test.cell, check: SPECS_CHECK, part: spec.name, entry: 'direct', ...(identity !== NOBODY && { identity }) } },
    ];
  });
  return { ...view, cells, ctx: { ...ctx, cluster: { ...ctx.cluster, specs: [...specs.values()] } } };
});

/**
 * Returns the failures of items that pass on no node. Without a control they blame no component, because the item may be wrong.
 * A server error is left out if another check fails too, because both may have one cause.
 */
export const itemFailuresWithoutControl = memoizePerObject((view: RunView): ReadonlySet<CaseId> => {
  const items = [...groupedBy(casesOfCheck(view, CONSISTENCY_CHECK), ({ cell }) => cell.part).values()];
  const failures = items.flatMap((tests) => (tests.some(isPassedCase) ? [] : tests.filter(isFailedCase)));
  const failsElsewhere = view.cells.some((test) => isFailedCase(test) && !isOfCheck(test, CONSISTENCY_CHECK));
  return new Set(failures.filter((test) => dataNumber(test, 'status') < 500 || !failsElsewhere).map(({ id }) => id));
});

/** Returns the failures of items whose path gives no JSON on any node, unless another check got such a response. The path is then wrong. */
export function failuresOfWrongPaths(view: RunView): ReadonlySet<CaseId> {
  const isSeenElsewhere = ({ verdict }: JudgedCase): boolean =>
    view.cells.some((other) => !isOfCheck(other, CONSISTENCY_CHECK) && other.verdict.code === verdict.code);
  const failures = casesWithIds(view, itemFailuresWithoutControl(view)).filter(
    (test) => failedWith(test, 'garbage', 'unexpected-status') && dataNumber(test, 'status') < 500 && !isSeenElsewhere(test),
  );
  return new Set(failures.map(({ id }) => id));
}
