import { holdPort } from 'fake-aisbf/net';
import { startOutboundProxy } from '../../components/net/egress.js';
import type { Endpoint } from '../../components/net/endpoint.js';
import { startTcpFaultProxy } from '../../components/net/wire.js';
import type { NodeKind } from '../../components/nodes/node-kind.js';
import type { Upstreams } from '../../components/providers/start-upstreams.js';
import { fakeProvidersByHostName } from '../../components/providers/upstream-hosts.js';
import { buildSetup } from '../../generated-files/build-setup.js';
import { globalTokensOf, type LabSecrets } from '../../generated-files/secrets.js';
import type { LabNode } from '../../model/lab-parts.js';
import type { LabWatchdog } from '../../processes/watchdog.js';
import type { LabSpec, SpecNode } from '../../topology/spec.js';
import { createNativeNode, nativeNodeHomeDir } from './native-node.js';

export interface NativeShared {
  readonly spec: LabSpec;
  readonly secrets: LabSecrets;
  readonly kind: NodeKind;
  readonly watchdog: LabWatchdog;
  readonly mysql: Endpoint;
  readonly redis: Endpoint;
  readonly upstreams: Upstreams;
}

export async function setUpNativeNode(node: SpecNode, shared: NativeShared): Promise<LabNode> {
  const { spec, secrets, kind, watchdog } = shared;
  // The port stays reserved for the life of the lab, so that no other process takes it while the node is down.
  const portReservation = await holdPort();
  const nodeEndpoint: Endpoint = { host: '127.0.0.1', port: portReservation.port };
  const [clientProxy, balancerProxy, mysqlProxy, redisProxy, outboundProxy] = await Promise.all([
    startTcpFaultProxy({ name: `client->${node.id}`, to: nodeEndpoint }),
    startTcpFaultProxy({ name: `balancer->${node.id}`, to: nodeEndpoint }),
    startTcpFaultProxy({ name: `${node.id}->mysql`, to: shared.mysql, from: node.host }),
    startTcpFaultProxy({ name: `${node.id}->redis`, to: shared.redis, from: node.host }),
    startOutboundProxy({ node: node.id, hosts: fakeProvidersByHostName(node, shared) }),
  ]);
  const home = nativeNodeHomeDir(watchdog, node);
  const setup = buildSetup(spec, node, {
    folder: `${home}/.aisbf`,
    port: nodeEndpoint.port,
    mysql: { host: '127.0.0.1', port: mysqlProxy.port },
    redis: { host: '127.0.0.1', port: redisProxy.port },
    mysqlPassword: secrets.nodes[node.environment],
    globalTokens: globalTokensOf(spec, secrets, node.environment),
    dashboardPassword: secrets.dashboard,
  });
  return createNativeNode({
    lab: spec,
    spec: node,
    kind,
    home,
    own: nodeEndpoint,
    wires: { client: clientProxy, balancer: balancerProxy, mysql: mysqlProxy, redis: redisProxy },
    egress: outboundProxy,
    setup,
    sessionSecret: secrets.session,
    watchdog,
    hold: portReservation,
  });
}
