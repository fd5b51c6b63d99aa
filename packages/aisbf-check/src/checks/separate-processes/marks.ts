import { groupBy } from 'es-toolkit';
import { loginRedirectUrl } from '../../contracts/dashboard.js';
import type { HttpRequest } from '../../model/probe-request.js';
import type { CheckContext } from '../core/check.js';
import { declaresSeveralWorkers } from '../core/choices.js';
import { attempt, type Judging, together } from '../core/judging.js';
import { answered } from '../core/responses.js';
import { asNobody, getRequest, toNode } from '../probes/http.js';
import { nodesSharingProcesses } from './overlap.js';
import { CONNECTIONS, distinctMethodOrders, methodOrderRequests, readMethodOrders } from './workers.js';

/** The fingerprint ("mark") of the process behind an address. Each AISBF process lists the allowed HTTP methods in a random but fixed order. */
export type ProcessMark =
  /** The node did not list its methods: it did not respond, or (`hidden`) it responded differently from AISBF. */
  | { readonly kind: 'unseen'; readonly hidden: boolean }
  /** The order changes from one connection to the next. `leadsTo` names the other nodes that show the same orders. */
  | { readonly kind: 'several'; readonly processes: number; readonly leadsTo: readonly string[] }
  /** No other node lists the methods in the same order, or only nodes on a different port do. */
  | { readonly kind: 'alone' }
  /** Other nodes list the same order, as 1 in 120 pairs does by chance. `address` is set if they all report the same address. */
  | { readonly kind: 'alike'; readonly nodes: readonly string[]; readonly address: string | undefined; readonly processes: number };

/** Builds a request that the node redirects to its login page. The redirect shows the address that the node reports for itself. */
const addressRequest = (ctx: CheckContext, node: string): HttpRequest =>
  getRequest(ctx, { to: toNode(node), bearer: asNobody, path: ctx.contract.dashboard.probe });

/** Builds all requests from which a node's mark is read. */
export const markRequests = (ctx: CheckContext, node: string): readonly HttpRequest[] => [
  ...methodOrderRequests(ctx, node, CONNECTIONS.most),
  addressRequest(ctx, node),
];

function* addressOf(request: HttpRequest): Judging<URL | undefined> {
  const response = yield* attempt(answered(request));
  return response.kind === 'ended' ? undefined : loginRedirectUrl(response.value.view, response.value.http.headers['location']);
}

/** Returns the distinct orders of each node. Workers are usually set for the whole cluster, so if one node has several, all get more connections. */
function* readOrdersByNode(ctx: CheckContext, nodes: readonly string[]): Judging<ReadonlyMap<string, readonly string[]>> {
  const readAll = (connections: number) => together(nodes.map((node) => distinctMethodOrders(ctx, node, connections)));
  const usual = yield* readAll(CONNECTIONS.usual);
  const hasWorkers = usual.some(({ length }) => length > 1) || nodes.some((node) => declaresSeveralWorkers(ctx.cluster, node));
  const orders = hasWorkers ? yield* readAll(CONNECTIONS.most) : usual;
  return new Map(nodes.map((node, index) => [node, orders[index] ?? []]));
}

/** Reads the marks of all nodes. If two nodes list the same order, the addresses that the nodes report for themselves are compared too. */
export function* readMarks(ctx: CheckContext, nodes: readonly string[]): Judging<ReadonlyMap<string, ProcessMark>> {
  const firstOrders = yield* together(nodes.map((node) => readMethodOrders(ctx, node, CONNECTIONS.first)));
  const listingNodes = nodes.filter((_, index) => firstOrders[index]?.every(({ methods }) => methods !== undefined));
  const orders = yield* readOrdersByNode(ctx, listingNodes);
  // A node's signature is the list of all orders that it showed.
  const signatureOf = (node: string): string => orders.get(node)?.join() ?? '';
  const bySignature = new Map(Object.entries(groupBy(listingNodes, signatureOf)));
  // If any two signatures are equal, every node's address is read, to notice an address that nodes with different signatures share.
  const hasEqualSignatures = bySignature.size < listingNodes.length;
  const probed = hasEqualSignatures ? listingNodes : [];
  const reported = yield* together(probed.map((node) => addressOf(addressRequest(ctx, node))));
  const addresses = new Map(probed.map((node, index) => [node, reported[index]]));
  // Containers on different machines may all report the same address, which then identifies no process.
  const signaturesByHost = new Map<string | undefined, Set<string>>();
  for (const [node, address] of addresses) {
    signaturesByHost.set(address?.host, (signaturesByHost.get(address?.host) ?? new Set<string>()).add(signatureOf(node)));
  }

  const markOf = (node: string, index: number): ProcessMark => {
    const processes = orders.get(node)?.length;
    if (processes === undefined) return { kind: 'unseen', hidden: firstOrders[index]?.every(({ responded }) => responded) === true };
    const address = addresses.get(node);
    // These nodes have the same signature, and include this node. A node on another port cannot be the same process.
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
