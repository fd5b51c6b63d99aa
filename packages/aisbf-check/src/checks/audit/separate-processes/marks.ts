import { groupBy } from 'es-toolkit';
import { loginRedirectUrl } from '../../../contracts/dashboard.js';
import type { CheckContext } from '../../../engine/check.js';
import { declaresSeveralWorkers } from '../../../engine/choices.js';
import { attempt, type Judging, together } from '../../../engine/judging.js';
import { asNobody, getRequest, toNode } from '../../../engine/probes/http.js';
import { answered } from '../../../engine/responses.js';
import type { HttpRequest } from '../../../model/probe-request.js';
import { nodesSharingProcesses } from './overlap.js';
import { CONNECTIONS, distinctMethodOrders, methodOrderRequests, readMethodOrders } from './workers.js';

/** The fingerprint ("mark") of the process behind an address. Each AISBF process lists the allowed HTTP methods in a random but fixed order. */
export type ProcessMark =
  /** The node did not list its methods. `hidden` is true if it responded, but not as AISBF does. */
  | { readonly kind: 'unseen'; readonly hidden: boolean }
  /** The order changes from one connection to the next. `leadsTo` names the other nodes that show the same orders. */
  | { readonly kind: 'several'; readonly processes: number; readonly leadsTo: readonly string[] }
  /** No other node lists the methods in the same order, or only nodes on a different port do. */
  | { readonly kind: 'alone' }
  /** Other nodes list the same order. That happens by chance for 1 in 120 pairs. `address` is set if they all report the same address. */
  | { readonly kind: 'alike'; readonly nodes: readonly string[]; readonly address: string | undefined; readonly processes: number };

/** Builds a request that the node redirects to its login page. The redirect shows the address that the node reports for itself. */
const addressRequest = (ctx: CheckContext, node: string): HttpRequest =>
  getRequest(ctx, { to: toNode(node), bearer: asNobody, path: ctx.contract.dashboard.probe });

export const markRequests = (ctx: CheckContext, node: string): readonly HttpRequest[] => [
  ...methodOrderRequests(ctx, node, CONNECTIONS.most),
  addressRequest(ctx, node),
];

function* addressOf(request: HttpRequest): Judging<URL | undefined> {
  const response = yield* attempt(answered(request));
  return response.kind === 'ended' ? undefined : loginRedirectUrl(response.value.view, response.value.http.headers['location']);
}

/**
 * If any node has several workers, all nodes are read again on more connections, because the number of workers is usually set for the whole
 * cluster.
 */
function* readOrdersByNode(ctx: CheckContext, nodes: readonly string[]): Judging<ReadonlyMap<string, readonly string[]>> {
  const readAll = (connections: number) => together(nodes.map((node) => distinctMethodOrders(ctx, node, connections)));
  const usual = yield* readAll(CONNECTIONS.usual);
  const hasWorkers = usual.some(({ length }) => length > 1) || nodes.some((node) => declaresSeveralWorkers(ctx.cluster, node));
  const orders = hasWorkers ? yield* readAll(CONNECTIONS.most) : usual;
  return new Map(nodes.map((node, index) => [node, orders[index] ?? []]));
}

/** If two nodes list the same order, the addresses that the nodes report for themselves are compared too. */
export function* readMarks(ctx: CheckContext, nodes: readonly string[]): Judging<ReadonlyMap<string, ProcessMark>> {
  const firstOrders = yield* together(nodes.map((node) => readMethodOrders(ctx, node, CONNECTIONS.first)));
  const listingNodes = nodes.filter((_, index) => firstOrders[index]?.every(({ methods }) => methods !== undefined));
  const orders = yield* readOrdersByNode(ctx, listingNodes);
  // A node's signature is the list of all orders that it showed.
  const signatureOf = (node: string): string => orders.get(node)?.join() ?? '';
  const bySignature = new Map(Object.entries(groupBy(listingNodes, signatureOf)));
  // Addresses are needed only if two signatures are equal. All nodes are then read, because unrelated nodes may report one address too.
  const hasEqualSignatures = bySignature.size < listingNodes.length;
  const nodesToAskForAddress = hasEqualSignatures ? listingNodes : [];
  const reported = yield* together(nodesToAskForAddress.map((node) => addressOf(addressRequest(ctx, node))));
  const addresses = new Map(nodesToAskForAddress.map((node, index) => [node, reported[index]]));
  // Containers on different machines may all report the same address, which then identifies no process.
  const signaturesByHost = new Map<string | undefined, Set<string>>();
  for (const [node, address] of addresses) {
    signaturesByHost.set(address?.host, (signaturesByHost.get(address?.host) ?? new Set<string>()).add(signatureOf(node)));
  }

  const markOf = (node: string, index: number): ProcessMark => {
    const processes = orders.get(node)?.length;
    if (processes === undefined) return { kind: 'unseen', hidden: firstOrders[index]?.every(({ responded }) => responded) === true };
    const address = addresses.get(node);
    // The lookalikes are the nodes with this node's signature, including this node. A node on another port cannot be the same process.
    const lookalikes = (bySignature.get(signatureOf(node)) ?? []).filter((other) => {
      const port = addresses.get(other)?.port;
      return address === undefined || port === undefined || port === address.port;
    });
    const hostHasOneSignature = signaturesByHost.get(address?.host)?.size === 1;
    const allReportSameHost = lookalikes.every((other) => addresses.get(other)?.host === address?.host);
    const sharedAddress = lookalikes.length > 1 && hostHasOneSignature && allReportSameHost ? address?.host : undefined;
    if (processes > 1 && sharedAddress === undefined) return { kind: 'several', processes, leadsTo: nodesSharingProcesses(node, orders) };
    return lookalikes.length < 2 ? { kind: 'alone' } : { kind: 'alike', nodes: lookalikes, address: sharedAddress, processes };
  };
  return new Map(nodes.map((node, index) => [node, markOf(node, index)]));
}
