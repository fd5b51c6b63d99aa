import { LOOPBACK } from 'fake-aisbf/net';
import type { LabPlan } from '../engine.js';
import { buildSetup } from '../files/build-setup.js';
import { globalTokensOf } from '../files/secrets.js';
import { startOutboundProxy } from '../net/egress.js';
import type { Endpoint } from '../net/endpoint.js';
import { startTcpFaultProxy } from '../net/wire.js';
import type { SpecNode } from '../spec/spec.js';
import type { Upstreams } from '../upstreams/start-upstreams.js';
import { fakeProvidersByHostName } from '../upstreams/upstream-hosts.js';
import type { ContainerContext } from './container-context.js';
import { createDockerNode, type DockerNode, dockerNodeHomeDir, NODE_PORT } from './docker-node.js';
import type { LabNetwork } from './networks.js';
import type { StoreContainer } from './store-container.js';

/** The components that all nodes of a lab in containers share. */
export interface DockerShared {
  readonly context: ContainerContext;
  readonly plan: LabPlan;
  readonly image: string;
  readonly mysql: StoreContainer;
  readonly redis: StoreContainer;
  /** The fake AI providers. */
  readonly upstreams: Upstreams;
}

/** A closed port, which is a proxy's target until its node has an address. */
const CLOSED_ENDPOINT: Endpoint = { host: LOOPBACK, port: 1 };

/**
 * Creates a container node with its TCP proxies ("wires") and its outbound HTTP proxy ("egress"). The proxies run in this process.
 * The proxies to the stores (MySQL and Redis) connect from the host's address in the node's private network. That address differs for
 * each node, so the stores can identify the node by it.
 */
export async function setUpDockerNode(spec: SpecNode, network: LabNetwork, shared: DockerShared): Promise<DockerNode> {
  const { context, plan } = shared;
  const hostAddress = network.gateway;
  const startStoreWire = async (name: string, store: StoreContainer) => {
    const wire = await startTcpFaultProxy({
      name: `${spec.id}->${name}`,
      to: store.endpointIn(network),
      from: hostAddress,
      listen: hostAddress,
    });
    store.onMoved(() => wire.retarget(store.endpointIn(network)));
    return wire;
  };
  const [client, balancer, mysql, redis, egress] = await Promise.all([
    startTcpFaultProxy({ name: `client->${spec.id}`, to: CLOSED_ENDPOINT }),
    startTcpFaultProxy({ name: `balancer->${spec.id}`, to: CLOSED_ENDPOINT, listen: context.front.gateway }),
    startStoreWire('mysql', shared.mysql),
    startStoreWire('redis', shared.redis),
    startOutboundProxy({
      node: spec.id,
      hosts: fakeProvidersByHostName(spec, { spec: plan.spec, upstreams: shared.upstreams }),
      listen: hostAddress,
    }),
  ]);
  const { dir: labFolder } = context.warden;
  const home = dockerNodeHomeDir(labFolder, spec);
  const setup = buildSetup(plan.spec, spec, {
    folder: `${home}/.aisbf`,
    port: NODE_PORT,
    listen: '0.0.0.0',
    mysql: { host: hostAddress, port: mysql.port },
    redis: { host: hostAddress, port: redis.port },
    mysqlPassword: plan.secrets.nodes[spec.environment],
    globalTokens: globalTokensOf(plan.spec, plan.secrets, spec.environment),
    dashboardPassword: plan.secrets.dashboard,
  });
  return createDockerNode(context, {
    lab: plan.spec,
    kind: plan.nodeKind,
    // The stores see the node under this address.
    spec: { ...spec, host: hostAddress },
    image: shared.image,
    network,
    // `front` is the network of the balancer. A staging node is not behind the balancer.
    front: spec.environment === plan.spec.staging.environment ? undefined : context.front,
    home,
    wires: { client, balancer, mysql, redis },
    egress,
    setup,
    sessionSecret: plan.secrets.session,
  });
}
