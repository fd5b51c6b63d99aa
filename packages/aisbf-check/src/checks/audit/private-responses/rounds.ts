import type { CheckContext } from '../../../engine/check.js';
import { asIdentity } from '../../../engine/probes/http.js';
import type { HttpRequest } from '../../../model/probe-request.js';
import { type ProtectedPath, throughBalancer, withUniqueQuery } from './protected-paths.js';

/** The owner sends several requests, because a cache may store a response only from the second or third request on. */
const OWNER_REQUESTS = 4;
const REQUESTS_PER_OTHER_CLIENT = 3;

export interface Round {
  readonly protectedPath: ProtectedPath;
  readonly ownerRequests: readonly HttpRequest[];
  readonly otherRequests: readonly HttpRequest[];
}

/** The 2 test cases: `kept` tests for responses kept in a shared cache, and `concurrent` for responses that are mixed up in flight. */
export type Part = 'kept' | 'concurrent';

const indexes = (count: number): readonly number[] => Array.from({ length: count }, (_, nth) => nth);

const sequential = (request: HttpRequest): HttpRequest => ({ ...request, inTurn: 'by-path' });

/** The owner requests one URL several times, and then the others do. A shared cache would serve them the owner's response. */
function sequentialRound(ctx: CheckContext, protectedPath: ProtectedPath): Round {
  const path = withUniqueQuery(ctx, protectedPath.path, 'kept');
  const requestAs = (bearer: ProtectedPath['others'][number], nth: number) => sequential(throughBalancer(ctx, bearer, path, `kept-${nth}`));
  return {
    protectedPath,
    ownerRequests: indexes(OWNER_REQUESTS).map((nth) => requestAs(asIdentity(protectedPath.owner.id), nth)),
    otherRequests: protectedPath.others.map((bearer) => requestAs(bearer, 0)),
  };
}

/** All clients send concurrently, each request with a unique URL. No cache knows these URLs, so a wrong response was mixed up in flight. */
function concurrentRound(ctx: CheckContext, protectedPath: ProtectedPath): Round {
  const requestAs = (bearer: ProtectedPath['others'][number], nth: number, clientNumber: number) =>
    throughBalancer(ctx, bearer, withUniqueQuery(ctx, protectedPath.path, `${nth} of ${clientNumber}`), `concurrent-${nth}`);
  return {
    protectedPath,
    ownerRequests: indexes(OWNER_REQUESTS).map((nth) => requestAs(asIdentity(protectedPath.owner.id), nth, 0)),
    otherRequests: indexes(REQUESTS_PER_OTHER_CLIENT).flatMap((nth) =>
      protectedPath.others.map((bearer, index) => requestAs(bearer, nth, index + 1)),
    ),
  };
}

export const protectedPathRound = (ctx: CheckContext, part: Part, protectedPath: ProtectedPath): Round =>
  part === 'kept' ? sequentialRound(ctx, protectedPath) : concurrentRound(ctx, protectedPath);

/** Returns the sending order: the owner first for `kept`, and interleaved for `concurrent`, so that the requests overlap. */
export function sendingOrderOf(part: Part, { ownerRequests, otherRequests }: Round): readonly HttpRequest[] {
  if (part === 'kept') return [...ownerRequests, ...otherRequests];
  return otherRequests.flatMap((otherRequest, index) => {
    const ownerRequest = ownerRequests[index];
    return ownerRequest === undefined ? [otherRequest] : [ownerRequest, otherRequest];
  });
}
