import { mapValues } from 'es-toolkit';
import { LOOPBACK } from 'fake-aisbf/net';
import type { Lab } from '../../packages/lab/src/lab.js';
import type { Endpoint } from '../../packages/lab/src/net/endpoint.js';
import type { StartedWire } from '../../packages/lab/src/net/wire.js';
import { providerOf } from '../../packages/lab/src/spec/spec.js';
import { type Failure, protocolOf } from './failure.js';
import type { Gate } from './gate.js';
import { startHttpProxy } from './http-proxy.js';
import { startStoreProxy } from './store-proxy.js';

/** A proxy in its place. Disposing it takes it out again. */
export interface Installed extends AsyncDisposable {
  /** Where a client of the component connects. */
  readonly port: number;
  /** The variables of the cluster file: a store that fails does so for aisbf-check, too. */
  readonly env: Lab['env'];
}

const EDIT = 'invented';

/** The server at a site, and the wires that lead to it. */
function placeOf(lab: Lab, { site, node, provider }: Failure): { readonly server: Endpoint; readonly wires: readonly StartedWire[] } {
  const { own, wires } = lab.node(node);
  if (site === 'node') return { server: own, wires: [wires.client, wires.balancer] };
  if (site === 'balancer-node') return { server: own, wires: [wires.balancer] };
  if (site === 'balancer') return { server: { host: LOOPBACK, port: Number(new URL(lab.balancer.url).port) }, wires: [] };
  const nodes = site.startsWith('node-') ? [lab.node(node)] : lab.nodes;
  const protocol = protocolOf(site);
  if (protocol !== 'http') return { server: lab[protocol].endpoint, wires: nodes.map((one) => one.wires[protocol]) };
  const { host } = providerOf(lab.spec, provider);
  return { server: lab.upstreams.endpoint(provider), wires: nodes.map(({ egress }) => egress.wire(host)) };
}

/** Leads all traffic of the failure's site through its gate. */
export async function install(lab: Lab, gate: Gate): Promise<Installed> {
  const { site } = gate.failure;
  const { server, wires } = placeOf(lab, gate.failure);
  const protocol = protocolOf(site);
  const { port, close } = await (protocol === 'http' ? startHttpProxy(server, gate) : startStoreProxy(protocol, server, gate));
  for (const wire of wires) wire.retarget({ host: LOOPBACK, port });
  if (site === 'balancer')
    lab.internals.cluster.put(EDIT, (file) => ({ ...file, entry: { ...file.entry, url: `http://${LOOPBACK}:${port}` } }));
  return {
    port: wires[0]?.port ?? port,
    env: site === protocol ? mapValues(lab.env, (value) => value.replace(`:${server.port}/`, `:${port}/`)) : lab.env,
    async [Symbol.asyncDispose]() {
      for (const wire of wires) wire.retarget(server);
      lab.internals.cluster.drop(EDIT);
      await close();
    },
  };
}
