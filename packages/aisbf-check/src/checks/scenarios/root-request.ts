import { type Exchange, exchangeOf } from '../../contracts/exchange.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import type { HttpRequest } from '../../model/probe-request.js';
import type { ProbeResult } from '../../model/test-result.js';
import type { CheckContext } from '../core/check.js';
import { judgeJson } from '../core/judge-json.js';
import { attempt, type Judging, observe, together } from '../core/judging.js';
import { type Answered, answered } from '../core/responses.js';
import { fail } from '../core/results.js';
import { turnedAway } from '../core/without-response.js';

/** A request whose response is known beforehand, and what came of it: for the public root, or a chat with nothing in it. */
export interface RootRequest extends Exchange {
  /** What is wrong with the response, or why there is none; undefined: it is as it should be. */
  readonly verdict?: ProbeResult;
}

/** A chat with nothing in it is rejected by the node, in its own words, and what it says is the same every time. */
function rejectedChat(request: HttpRequest, { http, view, reading }: Answered): ProbeResult | undefined {
  const limited = turnedAway(request, view);
  if (limited !== undefined) return limited;
  if (http.status < 500 && http.incomplete !== true && !reading.isFromGateway) return undefined;
  const reason = `${request.path} returned ${http.status}, which is not how a node responds to an empty chat`;
  return fail('unexpected-status', reason, [request.key], { status: http.status, expected: 422 });
}

function resultOf(ctx: CheckContext, request: HttpRequest, response: Answered): ProbeResult | undefined {
  if (request.method === 'POST') return rejectedChat(request, response);
  const read = judgeJson(request, response, ctx.contract.endpoints.root.schema);
  return read.kind === 'verdict' ? read.verdict : undefined;
}

function* send(ctx: CheckContext, request: HttpRequest): Judging<RootRequest> {
  const exchange = exchangeOf(request, yield* observe(request));
  const response = yield* attempt(answered(request));
  if (response.kind === 'ended') return { ...exchange, verdict: response.verdict };
  const verdict = resultOf(ctx, request, response.value);
  return { ...exchange, ...omitUndefined({ verdict }) };
}

export const sendRoots = (ctx: CheckContext, requests: readonly HttpRequest[]): Judging<readonly RootRequest[]> =>
  together(requests.map((request) => send(ctx, request)));

/** Whether it says something of whom it was sent to: one that was left out, or failed on this machine, does not. */
export const cameToSomething = ({ http, verdict }: RootRequest): boolean => http !== undefined || verdict?.status === 'fail';
