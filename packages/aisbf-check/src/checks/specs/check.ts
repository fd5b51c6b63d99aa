import { NOBODY, SPECS_CHECK } from '../../model/spec.js';
import type { TestCase } from '../../model/test-case.js';
import type { SpecResultKind } from '../../specs/call-result.js';
import { maxCostParts } from '../../specs/cost.js';
import { whyNotRun } from '../../specs/permissions.js';
import { runTest } from '../../specs/run-test.js';
import { specOf } from '../../specs/spec-of.js';
import type { SpecTest } from '../../specs/step-call.js';
import { testCasesOf } from '../../specs/targets.js';
import { type Check, type CheckContext, type CostPart, defineCheck } from '../core/check.js';
import { costCounter } from '../core/cost-parts.js';
import { noneDeclared } from '../core/declare.js';
import { notEvaluated } from '../core/results.js';
import { destinationOf } from '../scenarios/route-chat.js';

// A spec is a test that the user writes in YAML: requests and their expected responses.

/** Returns the spec of a test case with its identity and destination, or undefined if the cluster has no such spec. */
function testOf(ctx: CheckContext, testCase: TestCase): SpecTest | undefined {
  const spec = specOf(ctx.cluster, testCase);
  return spec && { ctx, spec, identity: testCase.identity ?? NOBODY, origin: destinationOf(testCase) };
}

/** Returns the test of a test case, or undefined if the test is skipped and so sends nothing. */
export function runnableTest(ctx: CheckContext, testCase: TestCase): SpecTest | undefined {
  const test = testOf(ctx, testCase);
  return test === undefined || whyNotRun(ctx, test.spec, test.identity) !== undefined ? undefined : test;
}

/** Returns an upper bound of what a test case sends, in parts that test cases may share. */
function worstCaseParts(testCase: TestCase, ctx: CheckContext): readonly CostPart[] {
  const test = runnableTest(ctx, testCase);
  return test === undefined ? [] : maxCostParts(test);
}

/** Runs the user's specs. Each test case is one spec, as one identity, on one node or through the balancer. */
export const specs: Check<SpecResultKind> = defineCheck({
  id: SPECS_CHECK,
  title: 'every spec is met, on every node and through the balancer',
  layer: 'route',
  severity: 'error',
  version: 1,
  notApplicable: ({ cluster }) => ((cluster.specs ?? []).length === 0 ? noneDeclared('specs') : undefined),
  // The check as a whole needs no permission. A spec that lacks one says so in its own result.
  needs: () => [[]],
  // The test cases. The `part` of each is the name of its spec.
  cells: (ctx) => (ctx.cluster.specs ?? []).flatMap((spec) => testCasesOf(ctx, spec)),
  worstCase(testCase, ctx) {
    const addUp = costCounter();
    return addUp(worstCaseParts(testCase, ctx));
  },
  worstCaseParts,
  *judge(testCase, ctx) {
    const test = testOf(ctx, testCase);
    if (test === undefined) return notEvaluated('withheld', `the record has no spec ${testCase.part}`, [], { because: 'not-asked' });
    return whyNotRun(ctx, test.spec, test.identity) ?? (yield* runTest(test));
  },
});
