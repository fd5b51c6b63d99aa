import type { HttpRequest } from '../../model/probe-request.js';
import type { CheckContext } from '../core/check.js';
import { asIdentity } from '../probes/http.js';
import { type ProtectedPath, throughBalancer, withUniqueQuery } from './protected-paths.js';

/** The owner sends several requests, because a cache may store a response only from the second or third request on. */
const OWNER_REQUESTS = 4;
const REQUESTS_PER_OTHER_CLIENT = 3;

/** The requests for one protected path: those of its owner (`own`), and those of clients that may not read it (`foreign`). */
export interface Round {
  readonly subject: ProtectedPath;
  readonly own: readonly HttpRequest[];
  readonly foreign: readonly HttpRequest[];
}

/** `kept` tests for a shared cache, and `concurrent` for responses that are mixed up in flight. */
export type Part = 'kept' | 'concurrent';

const indexes = (count: number): readonly number[] => Array.from({ length: count }, (_, nth) => nth);

const inTurn = (request: HttpRequest): HttpRequest => ({ ...request, inTurn: 'by-path' });

/** The owner requests one URL several times, and then the others do. A shared cache would serve them the owner's response. */
function sequentialRound(ctx: CheckContext, subject: ProtectedPath): Round {
  const path = withUniqueQuery(ctx, subject.path, 'kept');
  const requestAs = (bearer: ProtectedPath['others'][number], nth: number) => inTurn(throughBalancer(ctx, bearer, path, `kept-${nth}`));
  return {
    subject,
    own: indexes(OWNER_REQUESTS).map((nth) => requestAs(asIdentity(subject.owner.id), nth)),
    foreign: subject.others.map((bearer) => requestAs(bearer, 0)),
  };
}

/** All clients send concurrently, each request with a unique URL. No cache has those, so a wrong response was mixed up in flight. */
function concurrentRound(ctx: CheckContext, subject: ProtectedPath): Round {
  const requestAs = (bearer: ProtectedPath['others'][number], nth: number, clientNumber: number) =>
    throughBalancer(ctx, bearer, withUniqueQuery(ctx, subject.path, `${nth} of ${clientNumber}`), `concurrent-${nth}`);
  return {
    subject,
    own: indexes(OWNER_REQUESTS).map((nth) => requestAs(asIdentity(subject.owner.id), nth, 0)),
    foreign: indexes(REQUESTS_PER_OTHER_CLIENT).flatMap((nth) => subject.others.map((bearer, index) => requestAs(bearer, nth, index + 1))),
  };
}

export const protectedPathRound = (ctx: CheckContext, part: Part, subject: ProtectedPath): Round =>
  part === 'kept' ? sequentialRound(ctx, subject) : concurrentRound(ctx, subject);

/** Returns the sending order: the owner first for `kept`, and interleaved for `concurrent`, so that the requests overlap. */
export const sendingOrderOf = (part: Part, { own, foreign }: Round): readonly HttpRequest[] =>
  part === 'kept' ? [...own, ...foreign] : foreign.flatMap((request, nth) => [...own.slice(nth, nth + 1), request]);
