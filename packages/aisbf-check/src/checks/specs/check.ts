import { NOBODY, SPECS_CHECK } from '../../model/spec.js';
import type { TestCase } from '../../model/test-case.js';
import type { SpecResultKind } from '../../specs/call-result.js';
import { maxCost } from '../../specs/cost.js';
import { whyNotRun } from '../../specs/permissions.js';
import { runTest } from '../../specs/run-test.js';
import { specOf } from '../../specs/spec-of.js';
import type { SpecTest } from '../../specs/step-call.js';
import { testCasesOf } from '../../specs/targets.js';
import { type Check, type CheckContext, defineCheck } from '../core/check.js';
import { noneDeclared } from '../core/declare.js';
import { notEvaluated } from '../core/results.js';
import { destinationOf } from '../scenarios/route-chat.js';

function testOf(ctx: CheckContext, testCase: TestCase): SpecTest | undefined {
  const spec = specOf(ctx.cluster, testCase);
  return spec && { ctx, spec, identity: testCase.identity ?? NOBODY, origin: destinationOf(testCase) };
}

export const specs: Check<SpecResultKind> = defineCheck({
  id: SPECS_CHECK,
  title: 'every spec is met, on every node and through the balancer',
  layer: 'route',
  severity: 'error',
  version: 1,
  notApplicable: ({ cluster }) => ((cluster.specs ?? []).length === 0 ? noneDeclared('specs') : undefined),
  // Each spec has its own side effects, and its result says which permission it lacks.
  needs: () => [[]],
  cells: (ctx) => (ctx.cluster.specs ?? []).flatMap((spec) => testCasesOf(ctx, spec)),
  worstCase(testCase, ctx) {
    const test = testOf(ctx, testCase);
    return test === undefined || whyNotRun(ctx, test.spec, test.identity) !== undefined ? { requests: 0, completions: 0 } : maxCost(test);
  },
  *judge(testCase, ctx) {
    const test = testOf(ctx, testCase);
    if (test === undefined) return notEvaluated('withheld', `the record has no spec ${testCase.part}`, [], { because: 'not-asked' });
    return whyNotRun(ctx, test.spec, test.identity) ?? (yield* runTest(test));
  },
});
