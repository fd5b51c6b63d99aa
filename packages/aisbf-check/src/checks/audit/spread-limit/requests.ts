import type { RateLimit } from '../../../cluster-file/cluster.js';
import type { CheckContext } from '../../../engine/check.js';
import { probedNodes } from '../../../engine/nodes.js';
import { toNode } from '../../../engine/probes/http.js';
import { requestKey } from '../../../model/key.js';
import type { Bearer, HttpRequest } from '../../../model/probe-request.js';

/** The token of the identity that is reserved for testing the rate limit. */
const RATE_LIMIT_TOKEN: Bearer = { kind: 'rate-limit' };

/**
 * Returns a cheap path that counts towards the limit. A user's token requests a path that lists nothing. A global token requests the list
 * of rotations.
 */
const pathFor = (ctx: CheckContext, { identity: { username } }: RateLimit): string =>
  username === undefined ? ctx.contract.endpoints.rotations.path : ctx.contract.userProbe(username).path;

function limitedRequest(ctx: CheckContext, limit: RateLimit, node: string, label: string): HttpRequest {
  const parts = { to: toNode(node), bearer: RATE_LIMIT_TOKEN, method: 'GET' as const, path: pathFor(ctx, limit) };
  const factors = { node, entry: 'direct' as const };
  return { kind: 'http', key: requestKey({ ...parts, nth: label }), effect: 'spends', factors, ...parts };
}

/** Returns how many of `total` requests one node gets in a round robin. */
const shareOf = (total: number, nodeCount: number, nodeIndex: number): number => Math.ceil((total - nodeIndex) / nodeCount);

/** Builds the requests of one node from index `from` up to, but excluding, index `to`. */
const requestRange = (ctx: CheckContext, limit: RateLimit, node: string, from: number, to: number): readonly HttpRequest[] =>
  Array.from({ length: Math.max(0, to - from) }, (_, index) => {
    const numberOnNode = from + index + 1;
    return limitedRequest(ctx, limit, node, `${numberOnNode}. of its own`);
  });

const nodesOf = (ctx: CheckContext): readonly string[] => probedNodes(ctx.cluster).map(({ id }) => id);

/** Builds one request more than the limit allows, spread over all nodes, so that no single node reaches the limit. */
export const spreadRequests = (ctx: CheckContext, limit: RateLimit): readonly HttpRequest[] => {
  const nodes = nodesOf(ctx);
  const total = limit.requests + 1;
  return nodes.flatMap((node, index) => requestRange(ctx, limit, node, 0, shareOf(total, nodes.length, index)));
};

/** Builds one more request for every node, to follow a rejection. If the count is shared, all nodes reject it. */
export const confirmingRequests = (ctx: CheckContext, limit: RateLimit): readonly HttpRequest[] =>
  nodesOf(ctx).map((node) => limitedRequest(ctx, limit, node, 'once more'));

/** Builds the requests that push the first node over the limit. They are sent if none of the {@link spreadRequests} was rejected. */
export const exhaustingRequests = (ctx: CheckContext, limit: RateLimit): readonly HttpRequest[] => {
  const nodes = nodesOf(ctx);
  const [first = ''] = nodes;
  const total = limit.requests + 1;
  const alreadySent = shareOf(total, nodes.length, 0);
  return requestRange(ctx, limit, first, alreadySent, total);
};
