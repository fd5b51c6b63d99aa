import type { Lab } from '../lab.js';
import { type Edge, type EdgeBehaviour, startEdge } from '../net/edge.js';
import type { Endpoint } from '../net/endpoint.js';

/** Proxies that faults put in front of the balancer or of a node. */

function endpointOf(url: string): Endpoint {
  const { hostname, port } = new URL(url);
  return { host: hostname, port: Number(port) };
}

/** Starts a proxy that also ends with the lab. It would keep this process alive if its fault is never reverted. */
async function startLabEdge(lab: Lab, to: Endpoint, behaviour: EdgeBehaviour): Promise<Edge> {
  const edge = await startEdge(to, behaviour);
  lab.internals.warden.onRelease(() => void edge.close());
  return edge;
}

const KEY = 'edge-before-balancer';

/** From now on clients reach the balancer through a proxy that behaves so; for them the two are one. */
export async function putBeforeBalancer(lab: Lab, behaviour: EdgeBehaviour): Promise<Edge> {
  const edge = await startLabEdge(lab, endpointOf(lab.internals.cluster.current().entry.url), behaviour);
  lab.internals.cluster.put(KEY, (document) => ({ ...document, entry: { ...document.entry, url: edge.url } }));
  return edge;
}

export async function takeFromBalancer(lab: Lab, edge: Edge | undefined): Promise<void> {
  lab.internals.cluster.drop(KEY);
  await edge?.close();
}

/** From now on clients and the balancer reach a node through a proxy that behaves so. */
export async function putBeforeNode(lab: Lab, target: string, behaviour: EdgeBehaviour): Promise<Edge> {
  const { own, wires } = lab.node(target);
  const edge = await startLabEdge(lab, own, behaviour);
  wires.client.retarget(edge.endpoint);
  wires.balancer.retarget(edge.endpoint);
  return edge;
}

export async function takeFromNode(lab: Lab, target: string, edge: Edge | undefined): Promise<void> {
  const { own, wires } = lab.node(target);
  wires.client.retarget(own);
  wires.balancer.retarget(own);
  await edge?.close();
}

/** Proxies in front of every place that clients reach. */
export interface Edges {
  readonly nodes: ReadonlyMap<string, Edge>;
  readonly balancer: Edge;
}

const idsOf = (lab: Lab): readonly string[] => lab.nodes.map(({ spec }) => spec.id);

/** From now on whoever reaches balancer or nodes comes through a proxy that behaves so. */
export async function putBeforeAll(lab: Lab, behaviour: EdgeBehaviour): Promise<Edges> {
  const balancer = await putBeforeBalancer(lab, behaviour);
  const edges = await Promise.all(idsOf(lab).map(async (id) => [id, await putBeforeNode(lab, id, behaviour)] as const));
  return { balancer, nodes: new Map(edges) };
}

export async function takeFromAll(lab: Lab, edges: Edges | undefined): Promise<void> {
  await takeFromBalancer(lab, edges?.balancer);
  await Promise.all(idsOf(lab).map((id) => takeFromNode(lab, id, edges?.nodes.get(id))));
}
