import type { Lab } from '../../api/lab.js';
import { type FaultyHttpProxy, type FaultyProxyBehaviour, startFaultyHttpProxy } from '../../components/net/edge.js';
import type { Endpoint } from '../../components/net/endpoint.js';
import { onLabStop } from './lab-access.js';

export function endpointOf(url: string): Endpoint {
  const { hostname, port } = new URL(url);
  return { host: hostname, port: Number(port) };
}

/** Starts a proxy that is closed when the lab stops. Otherwise a fault that is never reverted would keep this process alive. */
async function startProxy(lab: Lab, upstream: Endpoint, behaviour: FaultyProxyBehaviour): Promise<FaultyHttpProxy> {
  const proxy = await startFaultyHttpProxy(upstream, behaviour);
  onLabStop(lab, () => void proxy.close());
  return proxy;
}

const EDIT_KEY = 'edge-before-balancer';

/**
 * Starts a proxy in front of the balancer and writes its URL into the cluster file as the balancer's (`entry.url`), so that clients use it.
 */
export async function addBalancerProxy(lab: Lab, behaviour: FaultyProxyBehaviour): Promise<FaultyHttpProxy> {
  const proxy = await startProxy(lab, endpointOf(lab.internals.cluster.current().entry.url), behaviour);
  lab.internals.cluster.put(EDIT_KEY, (clusterFile) => ({ ...clusterFile, entry: { ...clusterFile.entry, url: proxy.url } }));
  return proxy;
}

export async function removeBalancerProxy(lab: Lab, proxy: FaultyHttpProxy | undefined): Promise<void> {
  lab.internals.cluster.drop(EDIT_KEY);
  await proxy?.close();
}

/**
 * Starts a proxy in front of a node. Clients and the balancer reach the node over the lab's TCP relays (`wires`), so both relays are
 * pointed at the proxy.
 */
export async function addNodeProxy(lab: Lab, nodeId: string, behaviour: FaultyProxyBehaviour): Promise<FaultyHttpProxy> {
  const { own, wires } = lab.node(nodeId);
  const proxy = await startProxy(lab, own, behaviour);
  wires.client.retarget(proxy.endpoint);
  wires.balancer.retarget(proxy.endpoint);
  return proxy;
}

export async function removeNodeProxy(lab: Lab, nodeId: string, proxy: FaultyHttpProxy | undefined): Promise<void> {
  const { own, wires } = lab.node(nodeId);
  wires.client.retarget(own);
  wires.balancer.retarget(own);
  await proxy?.close();
}

export interface ClusterProxies {
  readonly nodes: ReadonlyMap<string, FaultyHttpProxy>;
  readonly balancer: FaultyHttpProxy;
}

const nodeIds = (lab: Lab): readonly string[] => lab.nodes.map((labNode) => labNode.spec.id);

/** Starts a proxy in front of the balancer and of every node. */
export async function addProxiesEverywhere(lab: Lab, behaviour: FaultyProxyBehaviour): Promise<ClusterProxies> {
  const balancer = await addBalancerProxy(lab, behaviour);
  const nodeEntries = await Promise.all(nodeIds(lab).map(async (id) => [id, await addNodeProxy(lab, id, behaviour)] as const));
  return { balancer, nodes: new Map(nodeEntries) };
}

export async function removeProxiesEverywhere(lab: Lab, proxies: ClusterProxies | undefined): Promise<void> {
  await removeBalancerProxy(lab, proxies?.balancer);
  await Promise.all(nodeIds(lab).map((id) => removeNodeProxy(lab, id, proxies?.nodes.get(id))));
}
