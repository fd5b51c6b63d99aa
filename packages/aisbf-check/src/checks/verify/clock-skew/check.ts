import { type Check, type CheckContext, defineCheck } from '../../../engine/check.js';
import { end, type Judging, observe } from '../../../engine/judging.js';
import { probedNodes } from '../../../engine/nodes.js';
import { answered } from '../../../engine/responses.js';
import { fail, pass, unknown } from '../../../engine/results.js';
import { withoutResponse } from '../../../engine/without-response.js';
import type { TestCase } from '../../../model/test-case.js';
import type { TestResult } from '../../../model/test-result.js';
import { noRequests } from '../../cost-estimates.js';
import { seemToDifferByMoreThan, surelyAgreeWithin, surelyDifferByMoreThan } from './bounds.js';
import { type Clock, clockRequest, clocksOf, MAX_CLOCK_REQUESTS } from './clocks.js';
import { compareClock } from './comparison.js';

export interface ClockSkewKind {
  readonly code: 'clock-skewed';
  readonly data: {
    /** Bounds of how far the tested clock is ahead of the first clock in `against`. */
    readonly skewMs: { readonly low: number; readonly high: number };
    /** The clocks that the tested clock differs from. */
    readonly against: readonly string[];
    /** The largest accepted skew, in milliseconds. */
    readonly max: number;
    /** True if as many clocks agree with the tested clock as differ from it, so that either side may be wrong. */
    readonly tie: boolean;
    /** How far the clock of this machine was adjusted while the clocks were read. */
    readonly setMs: number;
  };
}

const CHECK = 'clock-skew';

const clockOf = (ctx: CheckContext, test: TestCase): Clock | undefined =>
  clocksOf(ctx).find(({ kind, name }) => (kind === 'node' ? name === test.node : test.node === undefined && name === test.part));

/** Ends the test case if the clock's server does not respond. */
function* readFirst(ctx: CheckContext, clock: Clock): Judging<void> {
  const request = clockRequest(ctx, clock, 0);
  if (request.kind === 'http') {
    yield* answered(request);
    return;
  }
  const unanswered = withoutResponse(request, (yield* observe(request)).outcome);
  if (unanswered !== undefined) end(unanswered);
}

function* judgeClock(ctx: CheckContext, clock: Clock): Judging<TestResult<ClockSkewKind>> {
  yield* readFirst(ctx, clock);
  const { measured, otherClocks, localClockAdjustmentMs } = yield* compareClock(ctx, clock);
  const { name } = clock;
  const evidence = measured?.readings.map(({ question }) => question.key) ?? [];
  if (measured?.bounds === undefined)
    return unknown('inconclusive', `${name} reports no time, or several`, evidence, { because: 'no-time' });
  if (otherClocks.length === 0)
    return unknown('inconclusive', `there is no other clock to compare ${name} with`, evidence, { because: 'nobody-to-compare-with' });
  const max = ctx.cluster.limits.maxClockSkewMs;
  const setMs = Math.round(localClockAdjustmentMs);
  if (setMs > max / 2) {
    const reason = `the clock of this machine was adjusted by ${setMs} ms while clocks were read`;
    return unknown('inconclusive', reason, evidence, { because: 'own-clock-set', setMs });
  }
  const skewed = otherClocks.filter(({ skew }) => surelyDifferByMoreThan(skew, max));
  const [first] = skewed;
  const isAtLeastHalf = (count: number): boolean => count * 2 >= otherClocks.length;
  if (first !== undefined && isAtLeastHalf(skewed.length)) {
    const against = skewed.map((other) => other.name);
    const midpointMs = (first.skew.low + first.skew.high) / 2;
    const seconds = Math.round(midpointMs / 1000);
    const reason = `${name} is ${Math.abs(seconds)} s ${seconds < 0 ? 'behind' : 'ahead of'} ${against.join(', ')}; the limit is ${max} ms`;
    return fail('clock-skewed', reason, evidence, {
      skewMs: { low: Math.round(first.skew.low), high: Math.round(first.skew.high) },
      against,
      max,
      tie: skewed.length * 2 === otherClocks.length || otherClocks.length === 1,
    });
  }
  const possiblySkewed = otherClocks.filter(({ skew }) => seemToDifferByMoreThan(skew, max)).map((other) => other.name);
  if (isAtLeastHalf(possiblySkewed.length)) {
    const reason = `${name} and ${possiblySkewed.join(', ')} report different times, and one may be stale because its server was blocked`;
    return unknown('inconclusive', reason, evidence, { because: 'time-may-be-old', against: possiblySkewed });
  }
  if (!otherClocks.some(({ skew }) => surelyAgreeWithin(skew, max)))
    return unknown('inconclusive', `responses were too slow to read the clock of ${name} within ${max} ms`, evidence, {
      because: 'too-slow',
    });
  const agreeing = otherClocks.length - skewed.length;
  return pass(`${name} is within ${max} ms of ${agreeing} other ${agreeing === 1 ? 'clock' : 'clocks'}`, evidence, { max });
}

/** A clock fails if it certainly differs from at least half of the others. */
export const clockSkew: Check<ClockSkewKind> = defineCheck({
  id: CHECK,
  title: 'the clocks of nodes and declared stores agree',
  layer: 'node',
  severity: 'error',
  version: 2,
  usualCost: noRequests,
  notApplicable(ctx) {
    if (probedNodes(ctx.cluster).length === 0) return 'every node is drained';
    return clocksOf(ctx).length < 2 ? 'there is only one clock' : undefined;
  },
  needs: () => [[]],
  cells: (ctx) => clocksOf(ctx).map(({ kind, name }) => (kind === 'node' ? { check: CHECK, node: name } : { check: CHECK, part: name })),
  worstCase: () => ({ requests: MAX_CLOCK_REQUESTS, completions: 0 }),
  *judge(test, ctx) {
    const clock = clockOf(ctx, test);
    if (clock === undefined) return unknown('inconclusive', 'the cluster file has no such clock', [], { because: 'not-declared' });
    return yield* judgeClock(ctx, clock);
  },
});
