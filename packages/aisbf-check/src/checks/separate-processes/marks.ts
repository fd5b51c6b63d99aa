import { groupBy } from 'es-toolkit';
import { ownAddress } from '../../contracts/dashboard.js';
import type { HttpRequest } from '../../model/probe-request.js';
import type { CheckContext } from '../core/check.js';
import { declaresSeveralWorkers } from '../core/choices.js';
import { attempt, type Judging, together } from '../core/judging.js';
import { answered } from '../core/responses.js';
import { asNobody, getRequest, toNode } from '../probes/http.js';
import { nodesSharingProcesses } from './overlap.js';
import { CONNECTIONS, distinctOrders, orderRequests, readOrders } from './workers.js';

/** What reading shows of the process behind an address. */
export type Mark =
  /** No refusal as a release gives it: no response at all, or (`hidden`) another one. */
  | { readonly kind: 'unseen'; readonly hidden: boolean }
  /** The order changes from one connection to the next. `leadsTo` names the other nodes that show the same orders. */
  | { readonly kind: 'several'; readonly processes: number; readonly leadsTo: readonly string[] }
  /** No other node lists the methods in its order, or one does that listens on another port. */
  | { readonly kind: 'alone' }
  /** Others list them in the same order: chance in one of 120 pairs. `address`: what all of them give as their own. */
  | { readonly kind: 'alike'; readonly nodes: readonly string[]; readonly address: string | undefined; readonly processes: number };

const addressRequest = (ctx: CheckContext, node: string): HttpRequest =>
  getRequest(ctx, { to: toNode(node), bearer: asNobody, path: ctx.contract.dashboard.probe });

/** All that the mark of a node is read from. */
export const markRequests = (ctx: CheckContext, node: string): readonly HttpRequest[] => [
  ...orderRequests(ctx, node, CONNECTIONS.most),
  addressRequest(ctx, node),
];

function* addressOf(request: HttpRequest): Judging<URL | undefined> {
  const response = yield* attempt(answered(request));
  return response.kind === 'ended' ? undefined : ownAddress(response.value.view, response.value.http.headers['location']);
}

/** The different orders of each node. Workers are usually a setting of the whole cluster, so one node with workers gets all a closer look. */
function* readOrdersByNode(ctx: CheckContext, nodes: readonly string[]): Judging<ReadonlyMap<string, readonly string[]>> {
  const readAll = (connections: number) => together(nodes.map((node) => distinctOrders(ctx, node, connections)));
  const usual = yield* readAll(CONNECTIONS.usual);
  const hasWorkers = usual.some(({ length }) => length > 1) || nodes.some((node) => declaresSeveralWorkers(ctx.cluster, node));
  const orders = hasWorkers ? yield* readAll(CONNECTIONS.most) : usual;
  return new Map(nodes.map((node, index) => [node, orders[index] ?? []]));
}

/** The marks of all nodes: the order of a route's methods, and where two nodes have the same, the address that each gives as its own. */
export function* readMarks(ctx: CheckContext, nodes: readonly string[]): Judging<ReadonlyMap<string, Mark>> {
  const first = yield* together(nodes.map((node) => readOrders(ctx, node, CONNECTIONS.first)));
  const seen = nodes.filter((_, index) => first[index]?.every(({ methods }) => methods !== undefined));
  const orders = yield* readOrdersByNode(ctx, seen);
  const signatureOf = (node: string): string => orders.get(node)?.join() ?? '';
  const bySignature = new Map(Object.entries(groupBy(seen, signatureOf)));
  // All of them, for an address that others give as well.
  const probed = bySignature.size < seen.length ? seen : [];
  const given = yield* together(probed.map((node) => addressOf(addressRequest(ctx, node))));
  const addresses = new Map(probed.map((node, at) => [node, given[at]]));
  /* Containers on several machines may all have the same: then it is no process's own. */
  const signaturesAt = new Map<string | undefined, Set<string>>();
  for (const [node, address] of addresses) {
    signaturesAt.set(address?.host, (signaturesAt.get(address?.host) ?? new Set<string>()).add(signatureOf(node)));
  }

  const markOf = (node: string, index: number): Mark => {
    const processes = orders.get(node)?.length;
    if (processes === undefined) return { kind: 'unseen', hidden: first[index]?.every(({ responded }) => responded) === true };
    const address = addresses.get(node);
    // A process listens on one port.
    const same = (bySignature.get(signatureOf(node)) ?? []).filter((other) => {
      const port = addresses.get(other)?.port;
      return address === undefined || port === undefined || port === address.port;
    });
    const isShared = signaturesAt.get(address?.host)?.size === 1 && same.every((other) => addresses.get(other)?.host === address?.host);
    const sharedAddress = same.length > 1 && isShared ? address?.host : undefined;
    if (processes > 1 && sharedAddress === undefined) return { kind: 'several', processes, leadsTo: nodesSharingProcesses(node, orders) };
    return same.length < 2 ? { kind: 'alone' } : { kind: 'alike', nodes: same, address: sharedAddress, processes };
  };
  return new Map(nodes.map((node, index) => [node, markOf(node, index)]));
}
