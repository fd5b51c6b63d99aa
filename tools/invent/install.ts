import { mapValues } from 'es-toolkit';
import { LOOPBACK } from 'fake-aisbf/net';
import type { Endpoint } from '../../packages/lab/src/components/net/endpoint.js';
import type { StartedTcpFaultProxy } from '../../packages/lab/src/components/net/wire.js';
import type { Lab } from '../../packages/lab/src/model/lab.js';
import { providerOf } from '../../packages/lab/src/topology/spec.js';
import { type Failure, protocolOf } from './failure.js';
import type { Gate } from './gate.js';
import { startHttpProxy } from './http-proxy.js';
import { startStoreProxy } from './store-proxy.js';

/** A fault-injecting proxy in front of a lab component. Disposing it restores the direct connections. */
export interface Installed extends AsyncDisposable {
  /** The port to which clients of the component connect. */
  readonly port: number;
  /** The environment for the cluster file. It points to the proxy too, so that a failing store also fails for aisbf-check. */
  readonly env: Lab['env'];
}

const CLUSTER_EDIT_ID = 'invented';

/** Returns the server at the failure's site, and the lab's TCP forwarders (wires) that lead to it. */
function serverAndWiresOf(
  lab: Lab,
  { site, node, provider }: Failure,
): { readonly server: Endpoint; readonly wires: readonly StartedTcpFaultProxy[] } {
  const { own, wires } = lab.node(node);
  if (site === 'node') return { server: own, wires: [wires.client, wires.balancer] };
  if (site === 'balancer-node') return { server: own, wires: [wires.balancer] };
  if (site === 'balancer') return { server: { host: LOOPBACK, port: Number(new URL(lab.internals.balancer.url).port) }, wires: [] };
  const nodes = site.startsWith('node-') ? [lab.node(node)] : lab.nodes;
  const protocol = protocolOf(site);
  if (protocol !== 'http') return { server: lab[protocol].endpoint, wires: nodes.map((one) => one.wires[protocol]) };
  const { host } = providerOf(lab.spec, provider);
  return { server: lab.upstreams.endpoint(provider), wires: nodes.map(({ egress }) => egress.wire(host)) };
}

/** Routes all traffic to the failing component or link through a proxy. The gate decides which requests the proxy fails or delays. */
export async function install(lab: Lab, gate: Gate): Promise<Installed> {
  const { site } = gate.failure;
  const { server, wires } = serverAndWiresOf(lab, gate.failure);
  const protocol = protocolOf(site);
  const { port, close } = await (protocol === 'http' ? startHttpProxy(server, gate) : startStoreProxy(protocol, server, gate));
  for (const wire of wires) wire.retarget({ host: LOOPBACK, port });
  if (site === 'balancer')
    lab.internals.cluster.put(CLUSTER_EDIT_ID, (file) => ({ ...file, entry: { ...file.entry, url: `http://${LOOPBACK}:${port}` } }));
  return {
    port: wires[0]?.port ?? port,
    env: site === protocol ? mapValues(lab.env, (value) => value.replace(`:${server.port}/`, `:${port}/`)) : lab.env,
    async [Symbol.asyncDispose]() {
      for (const wire of wires) wire.retarget(server);
      lab.internals.cluster.drop(CLUSTER_EDIT_ID);
      await close();
    },
  };
}
