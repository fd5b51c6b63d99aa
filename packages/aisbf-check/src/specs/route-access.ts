import type { ModelRef } from '../contracts/contract.js';
import { withOwnProbes } from '../engine/chat/member-probes.js';
import { modelOfRequest } from '../engine/chat/responders.js';
import type { CheckContext } from '../engine/check.js';
import { attempt, type Judging } from '../engine/judging.js';
import { sharedAcrossCases } from '../engine/shared.js';
import { memoizePerObject } from '../model/once.js';
import { runAttempt } from './run-test.js';
import type { SpecTest } from './step-call.js';

// Before probe revision 12, a user's first test went through the route, to show that the members may get the user's prompts.

/** The first node may be broken. In an outage, more tests than these would only hold up the others. */
const MAX_TRIED_TESTS = 3;

const testsByRoute = memoizePerObject((_ctx: CheckContext) => new Map<string, SpecTest[]>());

const completesGlobalRoute = sharedAcrossCases(
  ({ key }: { readonly key: string; readonly model: ModelRef }) => key,
  function* (ctx, { key, model }): Judging<boolean> {
    for (const test of testsByRoute(ctx).get(key) ?? []) {
      const { result: sent, chat } = yield* withOwnProbes(attempt(runAttempt(test, 1)));
      if (chat !== undefined && sent.kind === 'value' && sent.value.result.data.meaning === 'completed')
        return modelOfRequest(ctx, chat)?.kind === model.kind;
    }
    return false;
  },
);

/**
 * Returns a function that finds out whether this caller may use the global route. It sends the caller's first test of that route for
 * that, which costs no further chat. Call this before the test yields a probe, so that the tests register in the order of the plan.
 */
export function accessToRoute(test: SpecTest, caller: string, model: ModelRef): () => Judging<boolean> {
  const key = JSON.stringify([caller, model]);
  const tests = testsByRoute(test.ctx).get(key) ?? [];
  if (tests.length < MAX_TRIED_TESTS) tests.push(test);
  testsByRoute(test.ctx).set(key, tests);
  // The resets after one early test could use up the budget of the same spec's other tests.
  const goesAtOnce = test.ctx.cluster.budget !== undefined && tests[0]?.spec === test.spec;
  return function* () {
    return !goesAtOnce && (yield* completesGlobalRoute(test.ctx, { key, model }));
  };
}
