import type { Check, CheckContext } from '../engine/check.js';
import { SPECS_CHECK } from '../model/spec.js';
import type { TestCase } from '../model/test-case.js';
import { checksByShortForm, declaredSpecNameOf } from './short-forms.js';

/** Lists the declared tests: the test cases of a cluster file's `specs`, `routes` and `consistency`. */
export function declaredTests(ctx: CheckContext, checks: readonly Check[]): readonly TestCase[] {
  const checkIds = new Set([...checksByShortForm(ctx.cluster).values()].flat());
  if (ctx.cluster.specs !== undefined) checkIds.add(SPECS_CHECK);
  return [...checkIds]
    .flatMap((id) => checks.find((check) => check.id === id && check.notApplicable(ctx) === undefined)?.cells(ctx) ?? [])
    .filter((test) => declaredSpecNameOf(ctx.cluster, test) !== undefined);
}
