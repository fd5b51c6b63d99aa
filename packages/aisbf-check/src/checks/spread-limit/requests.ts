import type { RateLimit } from '../../cluster-file/cluster.js';
import { requestKey } from '../../model/key.js';
import type { Bearer, HttpRequest } from '../../model/probe-request.js';
import type { CheckContext } from '../core/check.js';
import { probedNodes } from '../core/nodes.js';
import { toNode } from '../probes/http.js';

// Builds the requests that test whether a client's rate limit is counted per node or across the cluster.

/** The token of the identity that is reserved for testing the rate limit. */
const AS_LIMITED: Bearer = { kind: 'rate-limit' };

/** Returns the cheapest path that counts towards the limit: a user path that lists nothing, or a listing that any global token may read. */
const pathFor = (ctx: CheckContext, { identity: { username } }: RateLimit): string =>
  username === undefined ? ctx.contract.endpoints.rotations.path : ctx.contract.userProbe(username).path;

/** Builds one request that counts towards the limit. `nth` is a label that makes its key unique, because equal requests are sent only once. */
function request(ctx: CheckContext, limit: RateLimit, node: string, nth: string): HttpRequest {
  const parts = { to: toNode(node), bearer: AS_LIMITED, method: 'GET' as const, path: pathFor(ctx, limit) };
  const factors = { node, entry: 'direct' as const };
  return { kind: 'http', key: requestKey({ ...parts, nth }), effect: 'spends', factors, ...parts };
}

/** Returns how many of `count` requests the nth node gets in a round robin. */
const shareOf = (count: number, nodes: number, nth: number): number => Math.ceil((count - nth) / nodes);

/** Builds the requests of one node from index `from` up to, but excluding, index `to`. */
const requestRange = (ctx: CheckContext, limit: RateLimit, node: string, from: number, to: number): readonly HttpRequest[] =>
  Array.from({ length: Math.max(0, to - from) }, (_, index) => request(ctx, limit, node, `${from + index + 1}. of its own`));

const nodesOf = (ctx: CheckContext): readonly string[] => probedNodes(ctx.cluster).map(({ id }) => id);

/** Builds one request more than the limit allows, spread over all nodes, so that no single node reaches the limit. */
export const spreadRequests = (ctx: CheckContext, limit: RateLimit): readonly HttpRequest[] => {
  const nodes = nodesOf(ctx);
  return nodes.flatMap((node, nth) => requestRange(ctx, limit, node, 0, shareOf(limit.requests + 1, nodes.length, nth)));
};

/** Builds one more request for every node, to follow a rejection. If the count is shared, all nodes reject it. */
export const confirmingRequests = (ctx: CheckContext, limit: RateLimit): readonly HttpRequest[] =>
  nodesOf(ctx).map((node) => request(ctx, limit, node, 'once more'));

/** Builds the requests that take the first node alone over the limit. They follow if nothing was rejected. */
export const exhaustingRequests = (ctx: CheckContext, limit: RateLimit): readonly HttpRequest[] => {
  const nodes = nodesOf(ctx);
  const [first = ''] = nodes;
  const total = limit.requests + 1;
  const alreadySent = shareOf(total, nodes.length, 0);
  return requestRange(ctx, limit, first, alreadySent, total);
};
