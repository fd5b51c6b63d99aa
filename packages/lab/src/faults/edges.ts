import type { Lab } from '../lab.js';
import { type Edge, type EdgeBehaviour, startEdge } from '../net/edge.js';
import type { Endpoint } from '../net/endpoint.js';

/** Faults inject misbehaving HTTP proxies ("edges") in front of the balancer or a node with these helpers. */

function endpointOf(url: string): Endpoint {
  const { hostname, port } = new URL(url);
  return { host: hostname, port: Number(port) };
}

/** Starts a proxy that closes with the lab at the latest. Otherwise a fault that is never reverted would keep this process alive. */
async function startLabEdge(lab: Lab, upstream: Endpoint, behaviour: EdgeBehaviour): Promise<Edge> {
  const edge = await startEdge(upstream, behaviour);
  lab.internals.warden.onRelease(() => void edge.close());
  return edge;
}

const KEY = 'edge-before-balancer';

/** Starts a proxy in front of the balancer and makes it the cluster file's entry, so that clients take it for the balancer. */
export async function addBalancerProxy(lab: Lab, behaviour: EdgeBehaviour): Promise<Edge> {
  const edge = await startLabEdge(lab, endpointOf(lab.internals.cluster.current().entry.url), behaviour);
  lab.internals.cluster.put(KEY, (document) => ({ ...document, entry: { ...document.entry, url: edge.url } }));
  return edge;
}

export async function removeBalancerProxy(lab: Lab, edge: Edge | undefined): Promise<void> {
  lab.internals.cluster.drop(KEY);
  await edge?.close();
}

/** Starts a proxy in front of a node's own port, and points the links (`wires`) from clients and from the balancer at it. */
export async function addNodeProxy(lab: Lab, target: string, behaviour: EdgeBehaviour): Promise<Edge> {
  const { own, wires } = lab.node(target);
  const edge = await startLabEdge(lab, own, behaviour);
  wires.client.retarget(edge.endpoint);
  wires.balancer.retarget(edge.endpoint);
  return edge;
}

export async function removeNodeProxy(lab: Lab, target: string, edge: Edge | undefined): Promise<void> {
  const { own, wires } = lab.node(target);
  wires.client.retarget(own);
  wires.balancer.retarget(own);
  await edge?.close();
}

/** The proxies in front of the balancer and of every node. */
export interface Edges {
  readonly nodes: ReadonlyMap<string, Edge>;
  readonly balancer: Edge;
}

const nodeIds = (lab: Lab): readonly string[] => lab.nodes.map(({ spec }) => spec.id);

/** Starts a proxy in front of the balancer and of every node. */
export async function addProxiesEverywhere(lab: Lab, behaviour: EdgeBehaviour): Promise<Edges> {
  const balancer = await addBalancerProxy(lab, behaviour);
  const edges = await Promise.all(nodeIds(lab).map(async (id) => [id, await addNodeProxy(lab, id, behaviour)] as const));
  return { balancer, nodes: new Map(edges) };
}

export async function removeProxiesEverywhere(lab: Lab, edges: Edges | undefined): Promise<void> {
  await removeBalancerProxy(lab, edges?.balancer);
  await Promise.all(nodeIds(lab).map((id) => removeNodeProxy(lab, id, edges?.nodes.get(id))));
}
