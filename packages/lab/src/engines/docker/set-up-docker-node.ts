import { startOutboundProxy } from '../../components/net/egress.js';
import { startTcpFaultProxy } from '../../components/net/wire.js';
import type { Upstreams } from '../../components/providers/start-upstreams.js';
import { fakeProvidersByHostName } from '../../components/providers/upstream-hosts.js';
import { buildSetup } from '../../generated-files/build-setup.js';
import { globalTokensOf } from '../../generated-files/secrets.js';
import type { SpecNode } from '../../topology/spec.js';
import type { LabPlan } from '../engine.js';
import type { ContainerContext } from './container-context.js';
import { createDockerNode, type DockerNode, dockerNodeHomeDir, NODE_PORT } from './docker-node.js';
import { CLOSED_ENDPOINT } from './host-link.js';
import type { LabNetwork } from './networks.js';
import type { StoreContainer } from './store-container.js';

export interface DockerShared {
  readonly context: ContainerContext;
  readonly plan: LabPlan;
  readonly image: string;
  readonly mysql: StoreContainer;
  readonly redis: StoreContainer;
  readonly upstreams: Upstreams;
}

export async function setUpDockerNode(node: SpecNode, network: LabNetwork, shared: DockerShared): Promise<DockerNode> {
  const { context, plan } = shared;
  const { link } = context;
  const hostAddress = link.addressIn(network);
  const balancerNetwork = context.front;
  const [clientProxy, balancerProxy, mysqlProxy, redisProxy, outboundProxy] = await Promise.all([
    startTcpFaultProxy({ name: `client->${node.id}`, to: CLOSED_ENDPOINT }),
    startTcpFaultProxy({ name: `balancer->${node.id}`, to: CLOSED_ENDPOINT, listen: link.localAddressFor(balancerNetwork) }),
    shared.mysql.startProxyFor(node.id, network),
    shared.redis.startProxyFor(node.id, network),
    startOutboundProxy({
      node: node.id,
      hosts: fakeProvidersByHostName(node, { spec: plan.spec, upstreams: shared.upstreams }),
      listen: link.localAddressFor(network),
    }),
  ]);
  const outboundPort = Number(new URL(outboundProxy.url).port);
  await Promise.all([link.expose(balancerProxy.port), link.expose(outboundPort)]);
  const labFolder = context.watchdog.dir;
  const home = dockerNodeHomeDir(labFolder, node);
  const setup = buildSetup(plan.spec, node, {
    folder: `${home}/.aisbf`,
    port: NODE_PORT,
    listen: '0.0.0.0',
    mysql: { host: hostAddress, port: mysqlProxy.port },
    redis: { host: hostAddress, port: redisProxy.port },
    mysqlPassword: plan.secrets.nodes[node.environment],
    globalTokens: globalTokensOf(plan.spec, plan.secrets, node.environment),
    dashboardPassword: plan.secrets.dashboard,
  });
  return createDockerNode(context, {
    lab: plan.spec,
    kind: plan.nodeKind,
    // The stores see the node under this address.
    spec: { ...node, host: hostAddress },
    image: shared.image,
    network,
    // A staging node is not behind the balancer.
    front: node.environment === plan.spec.staging.environment ? undefined : balancerNetwork,
    home,
    wires: { client: clientProxy, balancer: balancerProxy, mysql: mysqlProxy, redis: redisProxy },
    egress: outboundProxy,
    proxyUrl: `http://${hostAddress}:${outboundPort}`,
    setup,
    sessionSecret: plan.secrets.session,
  });
}
