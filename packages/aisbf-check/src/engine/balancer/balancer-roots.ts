import { memoizePerObject } from '../../model/once.js';
import type { HttpRequest } from '../../model/probe-request.js';
import type { CheckContext } from '../check.js';
import { probedNodes } from '../nodes.js';
import { asNobody, getRequest, toNode } from '../probes/http.js';
import { connectionRequests } from './new-connections.js';

const SINGLE_NODE_REQUESTS = 3;
/** The accepted probability that a fair balancer sends no request to one of its nodes. */
const MAX_MISS_PROBABILITY = 0.001;
/** A pattern must repeat this many times to count as periodic. One period has a request for each node, plus 1 for a possible undeclared upstream. */
const MIN_PERIODS = 6;
/** If the balancer alternates between 1 node and 1 broken upstream, every second request fails. This many requests rule out chance. */
const MIN_SEQUENTIAL_REQUESTS = 16;
/** Longer sequences take more time and add no information. */
const MAX_SEQUENTIAL_REQUESTS = 60;

/**
 * Returns how many requests through a balancer are enough to reach every node. With m random requests, one of n nodes is missed with a
 * probability of at most n(1-1/n)^m (union bound of the coupon collector's problem: Motwani and Raghavan, Randomized Algorithms, 3.6).
 * The result is the smallest m that brings this to 0.1%, but at least 2n, which is twice what a round robin needs.
 */
export function requestsToReachAllNodes(nodes: number): number {
  if (nodes <= 1) return SINGLE_NODE_REQUESTS;
  return Math.max(2 * nodes, Math.ceil(Math.log(MAX_MISS_PROBABILITY / nodes) / Math.log(1 - 1 / nodes)));
}

function sequenceLength(nodes: number): number {
  const wantedLength = Math.max(MIN_SEQUENTIAL_REQUESTS, requestsToReachAllNodes(nodes), MIN_PERIODS * (nodes + 1));
  return Math.min(MAX_SEQUENTIAL_REQUESTS, wantedLength);
}

export const balancerRootRequest = (ctx: CheckContext, nth: number | string): HttpRequest =>
  getRequest(ctx, { to: { kind: 'balancer' }, bearer: asNobody, path: ctx.contract.endpoints.root.path, fresh: true, nth });

export const balancerRootRequests = memoizePerObject((ctx: CheckContext): readonly HttpRequest[] => {
  const nodes = probedNodes(ctx.cluster).length;
  const sequentialCount = sequenceLength(nodes);
  const count = Math.max(sequentialCount, requestsToReachAllNodes(nodes));
  return Array.from({ length: count }, (_, nth) => ({
    ...balancerRootRequest(ctx, nth),
    ...(nth < sequentialCount ? { inTurn: true } : {}),
  }));
});

export const nodeRootRequest = (ctx: CheckContext, node: string): HttpRequest =>
  getRequest(ctx, { to: toNode(node), bearer: asNobody, path: ctx.contract.endpoints.root.path });

/** Builds the direct requests to a node: 1 plain `GET /`, and several on new connections. The check `node-health` sends the latter too. */
export const directRootRequests = (ctx: CheckContext, node: string): readonly HttpRequest[] => [
  nodeRootRequest(ctx, node),
  ...connectionRequests(ctx, node),
];
