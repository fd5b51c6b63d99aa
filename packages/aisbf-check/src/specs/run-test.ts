import { sumBy, uniq } from 'es-toolkit';
import type { Judging } from '../engine/judging.js';
import { notApplicable, worst } from '../engine/results.js';
import { destinationName } from '../model/key.js';
import type { SpecStep } from '../model/spec.js';
import { reviseForBalancerPath } from './balancer-path.js';
import { type CallResult, type SpecResult, withWarnings } from './call-result.js';
import { isStoreAction } from './send/store-request.js';
import type { SpecTest } from './step-call.js';
import { TestRun } from './test-run.js';
import { unmetExpectationsOf } from './unmet-expectations.js';

interface StepResult {
  readonly step: SpecStep;
  readonly calls: readonly CallResult[];
}

const STORE_NAMES = { sql: 'MySQL', redis: 'Redis' } as const;

const hasPassed = ({ result }: CallResult): boolean => result.status === 'pass';

function durationOf({ calls }: StepResult): number {
  const times = calls.flatMap(({ time }) => time ?? []);
  return times.length === 0 ? 0 : Math.max(...times.map(({ endMs }) => endMs)) - Math.min(...times.map(({ sentMs }) => sentMs));
}

/** Returns how long each target took to pass a step that is polled until a deadline (`within`). The fastest target comes first. */
function convergenceTimes(steps: readonly StepResult[]): SpecResult['data'] {
  const passedCalls = steps
    .filter(({ step }) => step.withinMs !== undefined)
    .flatMap(({ step, calls }) => calls.filter(hasPassed).map((call) => ({ step, call })));
  const times = passedCalls.map(({ step: { action }, call: { to, time } }) => {
    const targetName = isStoreAction(action) ? STORE_NAMES[action.kind] : destinationName(to);
    const waitedMs = time === undefined ? 0 : time.endMs - time.sentMs;
    return [targetName, waitedMs] as const;
  });
  const fastestFirst = times.toSorted(([, leftMs], [, rightMs]) => leftMs - rightMs);
  return times.length === 0 ? {} : { convergedAfterMs: Object.fromEntries(fastestFirst) };
}

function resultOfStep({ origin }: SpecTest, { step, calls }: StepResult): SpecResult | undefined {
  const result = worst(calls.map((call) => call.result));
  if (result?.status !== 'fail') return result;
  const targetsWith = (status: SpecResult['status']): readonly string[] =>
    isStoreAction(step.action) ? [] : calls.filter((call) => call.result.status === status).map(({ to }) => destinationName(to));
  const [failedOn, passedOn] = [targetsWith('fail'), targetsWith('pass')];
  const failedOnOtherTarget = failedOn.some((name) => name !== destinationName(origin));
  return {
    ...result,
    reason: failedOnOtherTarget ? `on ${failedOn.join(', ')}: ${result.reason}` : result.reason,
    data: { ...result.data, failedOn, passedOn },
  };
}

function summarize(test: SpecTest, steps: readonly StepResult[]): SpecResult {
  const stepResults = steps.flatMap((step) => resultOfStep(test, step) ?? []);
  const callResults = steps.flatMap((step) => step.calls.map(({ result }) => result));
  // Without a problem, the last chat decides, because its factors name the provider.
  const firstProblem = stepResults.find(({ status }) => status !== 'pass');
  const lastChat = stepResults.findLast(({ factors }) => factors !== undefined);
  const decisive = firstProblem ?? lastChat ?? stepResults[0];
  const mainSteps = steps.filter(({ step }) => test.spec.steps.includes(step));
  const stepWithoutTarget = mainSteps.find((mainStep) => mainStep.calls.length === 0)?.step;
  if (decisive === undefined || (decisive.status === 'pass' && stepWithoutTarget !== undefined))
    return notApplicable('inconclusive', `the step at line ${(stepWithoutTarget ?? test.spec).at.line} has no node to run on`);
  const failedProviders = uniq(callResults.flatMap(({ data }) => data.failedProviders ?? []));
  const unmetExpectations = steps.flatMap(({ step, calls }) => calls.flatMap(({ result }) => unmetExpectationsOf(result, test.spec, step)));
  return {
    ...decisive,
    ...(decisive.status === 'pass' && {
      reason: 'every expectation is met',
      evidence: uniq(callResults.flatMap(({ evidence }) => evidence)),
    }),
    data: {
      ...decisive.data,
      latencyMs: sumBy(steps, durationOf),
      ...convergenceTimes(steps),
      ...(decisive.status === 'fail' && { unmetExpectations }),
      ...(failedProviders.length > 0 && { failedProviders }),
    },
  };
}

interface Attempt {
  readonly result: SpecResult;
  readonly calls: readonly CallResult[];
}

export function* runAttempt(test: SpecTest, attempt: number | string): Judging<Attempt> {
  const { spec } = test;
  const testRun = new TestRun(test, attempt);
  yield* testRun.refuseUnsafeSteps();
  yield* testRun.logIn();
  const steps: StepResult[] = [];
  for (const step of spec.steps) {
    const calls = yield* testRun.run(step);
    steps.push({ step, calls });
    if (!calls.every(hasPassed)) break;
  }
  const lastIndex = steps.length - 1;
  const cleanupSteps = testRun.hasSent ? spec.cleanup : [];
  for (const step of cleanupSteps) {
    if (!testRun.canRun(step)) continue;
    const calls = yield* testRun.run(step);
    steps.push({ step, calls });
  }
  // Nodes may still cache configuration that the cleanup has deleted.
  yield* testRun.reloadTestUser();
  const calls = steps.flatMap((step) => step.calls);
  const warnings = calls.flatMap(({ result }) => result.data.warnings ?? []);
  const result = yield* reviseForBalancerPath(test, lastIndex, steps[lastIndex]?.calls[0], summarize(test, steps));
  return { result: withWarnings(result, warnings), calls };
}

/** A spec with `passes: 2 of 3` is attempted up to 3 times, until it is certain whether 2 attempts pass. */
export function* runTest(test: SpecTest): Judging<SpecResult> {
  const { needed, attempts } = test.spec.passes ?? { needed: 1, attempts: 1 };
  const passed: SpecResult[] = [];
  const failed: SpecResult[] = [];
  for (let attempt = 1; ; attempt++) {
    const earlierWarnings = passed.flatMap(({ data }) => data.warnings ?? []);
    const result = withWarnings((yield* runAttempt(test, attempt)).result, earlierWarnings);
    const lastFailure = failed.at(-1);
    // If the runner skips an attempt to prevent a cooldown, the last failure stands.
    if (result.data.because === 'would-trip-cooldown' && lastFailure !== undefined) return lastFailure;
    const isConclusive = result.status === 'pass' || result.status === 'fail';
    if (attempts === 1 || !isConclusive) return result;
    if (result.status === 'pass') passed.push(result);
    else failed.push(result);
    const tally = `${passed.length} of ${attempt} attempts passed`;
    if (passed.length === needed) {
      if (failed.length === 0) return result;
      const unmetExpectations = failed.flatMap(({ data }) => data.unmetExpectations ?? []);
      return { ...result, reason: `${tally}; ${failed[0]?.reason}`, flaky: true, data: { ...result.data, unmetExpectations } };
    }
    if (failed.length > attempts - needed) return { ...result, reason: `${result.reason} (${tally}, and ${needed} of ${attempts} must)` };
  }
}
