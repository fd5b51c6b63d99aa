import type { RateLimit } from '../../../cluster-file/cluster.js';
import type { ResponseView } from '../../../contracts/contract.js';
import type { CheckContext } from '../../../engine/check.js';
import { end, type Judging, together } from '../../../engine/judging.js';
import { answered } from '../../../engine/responses.js';
import { unknown } from '../../../engine/results.js';
import { rateLimitResult } from '../../../engine/without-response.js';
import type { HttpRequest } from '../../../model/probe-request.js';

/** A request that a node counted towards the rate limit, or rejected with 429. */
export interface CountedRequest {
  readonly key: string;
  readonly node: string;
  readonly isRejected: boolean;
  readonly atMs: number;
  readonly doneMs: number;
  /** The `Retry-After` of a rejection, in seconds. NaN if the response has no such header. */
  readonly retryAfter: number;
}

/** Whether the node served the request normally, which means that it was counted. */
function isServed(ctx: CheckContext, { identity: { username } }: RateLimit, { status, json }: ResponseView): boolean {
  // A user's token is sent to a user path, and a global token to the listing of rotations.
  if (username !== undefined) return status === ctx.contract.userProbe(username).accepted && json !== undefined;
  return status === 200 && ctx.contract.endpoints.rotations.schema.safeParse(json).success;
}

function* send(ctx: CheckContext, limit: RateLimit, request: HttpRequest): Judging<CountedRequest> {
  const { http, view, observation } = yield* answered(request);
  const { key, factors } = request;
  const { status, headers } = http;
  const node = factors.node ?? '';
  // A request that fails for another reason, such as authentication, is not counted.
  if (rateLimitResult(request, view) === undefined && !isServed(ctx, limit, view))
    end(
      unknown('inconclusive', `${node} returned ${status}, which says nothing about a client's limit`, [key], {
        because: 'not-counted',
        status,
      }),
    );
  const { atMs, durationMs } = observation;
  const retryAfter = Number(headers['retry-after'] ?? Number.NaN);
  return { key, node, isRejected: status === 429, atMs, doneMs: atMs + durationMs, retryAfter };
}

/** Ends the test case if a request is neither served nor rate-limited. */
export const sendCounted = (ctx: CheckContext, limit: RateLimit, requests: readonly HttpRequest[]): Judging<readonly CountedRequest[]> =>
  together(requests.map((request) => send(ctx, limit, request)));
