import { destinationOf } from '../../../engine/chat/route-chat.js';
import { type Check, type CheckContext, type CostPart, defineCheck } from '../../../engine/check.js';
import { costCounter } from '../../../engine/cost-parts.js';
import { missingSettingReason } from '../../../engine/declare.js';
import { notEvaluated } from '../../../engine/results.js';
import { NOBODY, SPECS_CHECK } from '../../../model/spec.js';
import type { TestCase } from '../../../model/test-case.js';
import type { SpecResultKind } from '../../../specs/call-result.js';
import { maxCostParts, usualCostParts } from '../../../specs/cost.js';
import { whyNotRun } from '../../../specs/permissions.js';
import { maxCostOnMembers, runOnMembers } from '../../../specs/run-on-members.js';
import { runTest } from '../../../specs/run-test.js';
import { specOf } from '../../../specs/spec-of.js';
import type { SpecTest } from '../../../specs/step-call.js';
import { testCasesOf } from '../../../specs/targets.js';

// This check runs the user's specs. A spec is a YAML description of requests and their expected responses.

/**
 * Looks up the spec of a test case, and returns everything that is needed to run it. The test case holds only names: the spec's name (in
 * `part`), an identity, and a node. Returns undefined if the cluster has no such spec.
 */
function testOf(ctx: CheckContext, testCase: TestCase): SpecTest | undefined {
  const spec = specOf(ctx.cluster, testCase);
  return spec && { ctx, spec, identity: testCase.identity ?? NOBODY, origin: destinationOf(testCase) };
}

/** Like {@link testOf}, but also returns undefined if the spec is skipped and so sends nothing. */
function runnableTest(ctx: CheckContext, testCase: TestCase): SpecTest | undefined {
  const test = testOf(ctx, testCase);
  if (test === undefined) return undefined;
  const skippedResult = whyNotRun(ctx, test.spec, test.identity);
  return skippedResult === undefined ? test : undefined;
}

/** Returns an upper bound of what a test case sends, in parts that test cases may share. */
function worstCaseParts(testCase: TestCase, ctx: CheckContext): readonly CostPart[] {
  const test = runnableTest(ctx, testCase);
  if (test === undefined) return [];
  return ctx.isRepetition ? [maxCostOnMembers(test)] : maxCostParts(test);
}

export function usualSpecCost(testCase: TestCase, ctx: CheckContext): readonly CostPart[] {
  const test = runnableTest(ctx, testCase);
  return test === undefined ? [] : usualCostParts(test);
}

/** The check that runs the user's specs. */
export const specs: Check<SpecResultKind> = defineCheck({
  id: SPECS_CHECK,
  title: 'every spec is met, on every node and through the balancer',
  layer: 'route',
  severity: 'error',
  version: 1,
  notApplicable: ({ cluster }) => ((cluster.specs ?? []).length === 0 ? missingSettingReason('specs') : undefined),
  // `needs` lists alternative sets of permissions. A single empty set means that the check as a whole needs none.
  // A spec that lacks a permission says so in its own result.
  needs: () => [[]],
  // `cells` lists the test cases.
  cells: (ctx) => (ctx.cluster.specs ?? []).flatMap((spec) => testCasesOf(ctx, spec)),
  worstCase(testCase, ctx) {
    const addUp = costCounter();
    return addUp(worstCaseParts(testCase, ctx));
  },
  worstCaseParts,
  // Runs one test case and returns its result.
  *judge(testCase, ctx) {
    const test = testOf(ctx, testCase);
    if (test === undefined) return notEvaluated('withheld', `the record has no spec ${testCase.part}`, [], { because: 'not-asked' });
    return whyNotRun(ctx, test.spec, test.identity) ?? (yield* ctx.isRepetition ? runOnMembers(test) : runTest(test));
  },
});
