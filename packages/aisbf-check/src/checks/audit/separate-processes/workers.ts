import { methodOrder } from '../../../contracts/dashboard.js';
import type { CheckContext } from '../../../engine/check.js';
import { declaresSeveralWorkers } from '../../../engine/choices.js';
import { attempt, type Judging, together } from '../../../engine/judging.js';
import { methodsRequest } from '../../../engine/probes/dashboard.js';
import { answered } from '../../../engine/responses.js';
import type { HttpRequest } from '../../../model/probe-request.js';

/** How many new connections are opened to a node. */
export const CONNECTIONS = {
  /** The first connections show whether the node lists its methods at all. */
  first: 2,
  /** The default. If 2 workers are equally busy, 8 connections miss one of them in only 0.8% of runs. */
  usual: 8,
  /** Used if the cluster is known to have several workers, so that every worker is counted. */
  most: 24,
} as const;

/**
 * Builds one request per connection that makes the node list its methods. The node rejects these requests, and brute-force protection may
 * count the rejections, so most of them are sent after the run's chats.
 */
export const methodOrderRequests = (ctx: CheckContext, node: string, connections: number): readonly HttpRequest[] =>
  Array.from({ length: connections }, (_, index) => {
    const request = methodsRequest(ctx, node, index + 1);
    return index < CONNECTIONS.first ? request : { ...request, afterChats: true, isOptional: true };
  });

export interface Order {
  readonly responded: boolean;
  /** The methods in the order of the `Allow` header. Undefined if the response is not AISBF's. */
  readonly methods: string | undefined;
}

function* readOrder(request: HttpRequest): Judging<Order> {
  const response = yield* attempt(answered(request));
  if (response.kind === 'ended') return { responded: false, methods: undefined };
  return { responded: true, methods: methodOrder(response.value.view, response.value.http.headers['allow']) };
}

export const readMethodOrders = (ctx: CheckContext, node: string, connections: number): Judging<readonly Order[]> =>
  together(methodOrderRequests(ctx, node, connections).map(readOrder));

/** Returns the distinct orders that a node shows on that many connections, sorted. Each order belongs to a different process. */
export function* distinctMethodOrders(ctx: CheckContext, node: string, connections: number): Judging<readonly string[]> {
  const orders = yield* readMethodOrders(ctx, node, connections);
  return [...new Set(orders.flatMap(({ methods }) => methods ?? []))].toSorted();
}

/** Whether several processes serve a node's address, as declared or as observed. They do not share their in-memory state. */
export function* hasSeveralWorkers(ctx: CheckContext, node: string): Judging<boolean> {
  return declaresSeveralWorkers(ctx.cluster, node) || (yield* distinctMethodOrders(ctx, node, CONNECTIONS.most)).length > 1;
}
