import { omit } from 'es-toolkit';
import { type Judging, together } from '../engine/judging.js';
import { toNode } from '../engine/probes/http.js';
import { saltedSeed } from '../model/cache-marker.js';
import { destinationName, digest } from '../model/key.js';
import { omitUndefined } from '../model/omit-undefined.js';
import { memoizePerObject } from '../model/once.js';
import type { Destination } from '../model/probe-request.js';
import type { Spec, SpecStep } from '../model/spec.js';
import type { StepOptions } from '../model/step-options.js';
import type { TestData } from '../model/test-data.js';
import type { Json } from '../model/test-result.js';
import { withFields } from '../model/with-fields.js';
import type { CallResult } from './call-result.js';
import { expectsProviderError } from './expect/status.js';
import { judgeOnTarget } from './judge-on-target.js';
import { allStepsOf, changesCluster, usernameOf } from './permissions.js';
import { poll } from './poll.js';
import { pathOf } from './send/http-request.js';
import { dashboardAccountOf, logInAndReturnFailure } from './send/login.js';
import { planReloadAfter, sendReload } from './send/reload.js';
import { refuseUnsafeRequest } from './send/send-step.js';
import type { SpecTest, StepCall } from './step-call.js';
import { timeLimitsOf, timeoutOf } from './step-timeout.js';
import { stepTargets } from './targets.js';
import { type Variables, variablesIn } from './variables.js';

/** An assertion's `at` quotes the spec file, so that field is not searched. */
const variablesOf = memoizePerObject(({ action, expect }: SpecStep) =>
  variablesIn([action, expect.map((assertion) => omit(assertion, ['at']))]),
);

/**
 * Returns true if a spec has one step, changes nothing, and sends the same request to every target (no `{{unique}}` or `{{node}}`).
 * The tests of such a spec can share their responses, for example to compare the nodes with each other.
 */
export const isSingleStepReadSpec = memoizePerObject(
  (spec: Spec): boolean =>
    allStepsOf(spec).length === 1 &&
    !changesCluster(spec) &&
    !spec.steps.flatMap(variablesOf).some((name) => name === 'unique' || name === 'node'),
);

export class TestRun {
  readonly #test: SpecTest;
  readonly #id: string;
  readonly #variables: Record<string, Json>;
  readonly #initialVariables: Variables;
  #lastEndMs: number | undefined;

  constructor(test: SpecTest, nth: number | string) {
    const { ctx, spec, identity, origin } = test;
    const round = spec.isUnmarked ? 'unmarked' : ctx.specRound;
    const attempt = round === undefined ? nth : `${nth} of round ${round}`;
    const testId = `${spec.name} as ${identity} on ${destinationName(origin)}, attempt ${attempt}`;
    const { redis } = ctx.cluster;
    const usesUnique = allStepsOf(spec).some((step) => variablesOf(step).includes('unique'));
    const seed = spec.steps.some(({ effect }) => effect === 'spends') ? saltedSeed(ctx) : ctx.seed;
    this.#test = test;
    // The id becomes part of the request keys. Tests with the same id share their responses, because equal requests are sent only once.
    this.#id = isSingleStepReadSpec(spec) ? `${spec.name}, attempt ${attempt}` : testId;
    this.#initialVariables = {
      ...(usesUnique && { unique: digest([seed, testId]) }),
      ...(redis && { cachePrefix: redis.cachePrefix, responsePrefix: redis.responsePrefix }),
    };
    this.#variables = { ...this.#initialVariables, ...test.captured };
  }

  get hasSent(): boolean {
    return this.#lastEndMs !== undefined;
  }

  /** A test that cannot finish sends nothing, because it would pay for chats in vain, or could not clean up. */
  *refuseUnsafeSteps(): Judging<void> {
    const { ctx, spec, origin } = this.#test;
    for (const step of allStepsOf(spec).filter(({ action }) => action.kind === 'request'))
      for (const to of stepTargets(ctx, step, origin)) yield* refuseUnsafeRequest(this.#call(step, to, 0, undefined));
  }

  /** Logs in before the first step. A later login would count against a step's deadline, and a cleanup after Ctrl-C could not log in. */
  *logIn(): Judging<void> {
    const { ctx, spec, identity, origin } = this.#test;
    const logins = allStepsOf(spec).flatMap((step) => {
      const account = dashboardAccountOf(ctx, step.as ?? identity);
      return account === undefined ? [] : stepTargets(ctx, step, origin).map((to) => logInAndReturnFailure(ctx, account, to));
    });
    const reload = planReloadAfter(this.#test);
    const reloadLogins = reload?.nodes.map((node) => logInAndReturnFailure(ctx, reload.account, toNode(node))) ?? [];
    yield* together([...logins, ...reloadLogins]);
  }

  *reloadTestUser(): Judging<void> {
    const reload = planReloadAfter(this.#test);
    if (reload !== undefined && this.hasSent) yield* sendReload(this.#test.ctx, reload, this.#id);
  }

  /** Returns true if all values that a step needs have been captured. */
  canRun(step: SpecStep): boolean {
    const variables = this.#variablesFor(step, this.#test.origin, this.#variables);
    return variablesOf(step).every((name) => Object.hasOwn(variables, name));
  }

  *run(step: SpecStep): Judging<readonly CallResult[]> {
    const { ctx, origin } = this.#test;
    const pollTarget = (to: Destination): Judging<CallResult> =>
      poll(step, this.#lastEndMs, (pollCount, pauseMs) => {
        const callFor = (target: Destination): StepCall => this.#call(step, target, pollCount, pauseMs);
        return judgeOnTarget(to, callFor);
      });
    const results = yield* together(stepTargets(ctx, step, origin).map((to) => pollTarget(to)));
    for (const { time } of results) if (time !== undefined) this.#lastEndMs = Math.max(this.#lastEndMs ?? 0, time.endMs);
    this.#capture(results);
    return results;
  }

  /** Stores the values that a step captures from its response. It does so after a failure too, because the cleanup may need a created id. */
  #capture(results: readonly CallResult[]): void {
    const origin = destinationName(this.#test.origin);
    const resultOnOrigin = results.find(({ to }) => destinationName(to) === origin);
    for (const [name, value] of Object.entries((resultOnOrigin ?? results[0])?.captured ?? {})) {
      if (value !== null) this.#variables[name] = value;
    }
  }

  #variablesFor(step: SpecStep, to: Destination, values: Variables): Variables {
    const username = usernameOf(this.#test.ctx, step.as ?? this.#test.identity);
    return { lbraces: '{{', node: destinationName(to), ...omitUndefined({ username }), ...values };
  }

  #call(step: SpecStep, to: Destination, pollCount: number, pauseMs: number | undefined): StepCall {
    const { ctx, spec, identity } = this.#test;
    const id = `${this.#id}, step ${allStepsOf(spec).indexOf(step)}, poll ${pollCount}`;
    const source = { spec, step, id, variables: this.#variablesFor(step, to, this.#variables) };
    const options = withFields(this.#options(step, to, pollCount), { source });
    const sender = step.effect === 'spends' ? this.#test.sender : undefined;
    return withFields(source, { ctx, to, pauseMs, identity: sender ?? step.as ?? identity, options });
  }

  #options(step: SpecStep, to: Destination, pollCount: number): StepOptions {
    const { ctx, spec, origin } = this.#test;
    const timeoutMs = timeoutOf(ctx.cluster.limits, step);
    const isCleanup = spec.cleanup.includes(step);
    // A spec does not declare what it creates. The test data that it writes is therefore described by the cleanup steps that remove it.
    const removingSteps = spec.cleanup.filter(({ effect }) => effect === 'mutates');
    const writes = removingSteps.flatMap((removal) => stepTargets(ctx, removal, origin).map((target) => this.#removedBy(removal, target)));
    const acceptedStatuses = step.expect.filter((expected) => expected.kind === 'status').flatMap(({ accepted }) => accepted);
    const isFollowUp = this.hasSent || pollCount > 0;
    const callsProvider = step.effect === 'spends';
    const createsTestData = step.effect === 'mutates' && !isCleanup;
    return {
      ...(isFollowUp && { isFollowUp: true }),
      ...(changesCluster(spec) && { exclusiveTest: this.#id }),
      ...(callsProvider && expectsProviderError(step) && { mayFailProvider: true }),
      ...(timeLimitsOf(step).length > 0 && { isTimed: true, lateAfterMs: Math.min(...timeLimitsOf(step)) }),
      ...omitUndefined({ timeoutMs, sendsFile: step.sendsFile, markedChat: spec.markedChat, cacheEndpoint: spec.cacheEndpoint }),
      ...(createsTestData && { writes }),
      ...(isCleanup && { cleanup: { removes: this.#removedBy(step, to), acceptedStatuses } }),
    };
  }

  /** Describes the test data that a cleanup step removes. The description is needed before the steps run, so it has no captured values. */
  #removedBy(step: SpecStep, to: Destination): TestData {
    const { spec, identity } = this.#test;
    const { action } = step;
    const variables = this.#variablesFor(step, to, this.#initialVariables);
    return {
      what: `the test data of the spec "${spec.name}" on ${destinationName(to)}, as ${step.as ?? identity}`,
      removal: action.kind === 'request' ? `${action.method} ${pathOf(action, variables)}` : action.kind,
    };
  }
}
