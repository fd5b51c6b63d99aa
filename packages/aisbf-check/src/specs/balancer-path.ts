import { type ExchangeWithResponse, exchangeOf, hasResponse } from '../contracts/exchange.js';
import { isUnservedPath } from '../contracts/unserved-path.js';
import { destinationOf } from '../engine/chat/route-chat.js';
import { type Judging, observe, together } from '../engine/judging.js';
import { notApplicable, notEvaluated } from '../engine/results.js';
import { sharedAcrossCases } from '../engine/shared.js';
import { destinationName } from '../model/key.js';
import { NOBODY } from '../model/spec.js';
import { predatesRevision } from '../record/probe-revision.js';
import { type CallResult, type SpecResult, withWarnings } from './call-result.js';
import { changesCluster, usernameOf } from './permissions.js';
import type { SpecTest } from './step-call.js';
import { testCasesOf } from './targets.js';
import { TestRun } from './test-run.js';

function* exchangeIn(call: CallResult | undefined): Judging<ExchangeWithResponse | undefined> {
  const request = call?.sent?.request;
  if (request?.kind !== 'http') return undefined;
  const exchange = exchangeOf(request, yield* observe(request));
  return hasResponse(exchange) ? exchange : undefined;
}

/** The test on that target sends the same requests, so they share the responses. */
function* responseToStep(test: SpecTest, index: number): Judging<ExchangeWithResponse | undefined> {
  const run = new TestRun(test, 1);
  yield* run.logIn();
  let calls: readonly CallResult[] = [];
  for (const step of test.spec.steps.slice(0, index + 1)) {
    if (calls.some(({ result }) => result.status !== 'pass')) return undefined;
    calls = yield* run.run(step);
  }
  return yield* exchangeIn(calls.find(({ to }) => destinationName(to) === destinationName(test.origin)));
}

/** Returns the balancer's response to a step, if no node served the step directly. */
const responseOnlyOfBalancer = sharedAcrossCases(
  ({ spec, identity, index }: SpecTest & { readonly index: number }) => JSON.stringify([spec.name, identity, index]),
  function* (ctx, { spec, identity, index }): Judging<ExchangeWithResponse | undefined> {
    const origins = testCasesOf(ctx, spec)
      .filter((test) => (test.identity ?? NOBODY) === identity)
      .map(destinationOf);
    if (origins.every(({ kind }) => kind === 'node')) return undefined;
    const exchanges = yield* together(origins.map((origin) => responseToStep({ ctx, spec, identity, origin }, index)));
    const served = exchanges.filter((exchange) => exchange !== undefined).filter(wasServed);
    // If one node serves the path, the others are at fault.
    return served.every(({ request }) => request.to.kind === 'balancer') ? served[0] : undefined;
  },
);

/** An error about a route or a provider also shows that a node knew the path. */
function wasServed(exchange: ExchangeWithResponse): boolean {
  const { request, http, reading } = exchange;
  if (http.status < 300) return true;
  const isErrorOfChat = request.chat !== undefined && !reading.isFromGateway && reading.refusal === undefined;
  return request.to.kind === 'balancer' && isErrorOfChat && !isUnservedPath(exchange);
}

function withRemark(failure: SpecResult, remark: string): SpecResult {
  const { reason, data } = failure;
  return { ...failure, reason: `${reason} (${remark})`, data: { ...data, received: `${data.received} (${remark})` } };
}

/**
 * Revises the result of a node's test whose path only the balancer serves. The balancer may rewrite the path, such as `/v1/` to `/api/v1/`,
 * but it may also lead to an older deployment. So the test has no result, instead of failing, only if the path is from a ticket, or a declared node responded.
 */
export function* reviseForBalancerPath(
  test: SpecTest,
  index: number,
  call: CallResult | undefined,
  result: SpecResult,
): Judging<SpecResult> {
  const { ctx, spec, identity, origin } = test;
  const step = spec.steps[index];
  if (origin.kind !== 'node' || step?.on !== 'same' || call?.result.status !== 'fail' || changesCluster(spec)) return result;
  const exchange = yield* exchangeIn(call);
  if (exchange === undefined || !isUnservedPath(exchange)) return result;
  const served = yield* responseOnlyOfBalancer(ctx, { ...test, index });
  if (served === undefined) return result;
  const isFromTicket = step.action.kind === 'chat' && step.action.path !== undefined;
  if (!isFromTicket && served.http.servedBy?.node === undefined)
    return withRemark(result, 'only the balancer serves this path; if that is meant, add on: balancer');
  const example = step.action.kind === 'chat' ? `, such as ${ctx.contract.chatPath(usernameOf(ctx, step.as ?? identity))}` : '';
  const message = `only the balancer serves this path, so the nodes were not tested; write the path that it passes on${example}, or add on: balancer`;
  const { line, column } = step.at;
  const untested = predatesRevision(ctx, 12)
    ? notApplicable('inconclusive', message)
    : notEvaluated('inconclusive', message, [], { because: 'balancer-path' });
  return withWarnings(untested, [{ line, column, message, cause: 'balancer-path' }]);
}
