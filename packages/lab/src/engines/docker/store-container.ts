import { LOOPBACK } from 'fake-aisbf/net';
import type { Endpoint } from '../../components/net/endpoint.js';
import { type StartedTcpFaultProxy, startTcpFaultProxy } from '../../components/net/wire.js';
import { type LabContainer, startContainer } from './container.js';
import type { ContainerComponent, ContainerContext } from './container-context.js';
import type { ContainerPlan } from './container-plan.js';
import { CLOSED_ENDPOINT } from './host-link.js';
import type { LabNetwork } from './networks.js';

/** A store (MySQL or Redis) in a container. Clients reach it through a TCP proxy whose address stays the same across restarts. */
export interface StoreContainer {
  readonly container: LabContainer;
  /** The loopback address for clients. */
  readonly endpoint: Endpoint;
  endpointIn(network: LabNetwork): Endpoint;
  onMoved(listener: () => void): void;
  /** Starts a node's proxy to the store. It connects within the node's network, so that the store can tell the nodes apart. */
  startProxyFor(nodeId: string, network: LabNetwork): Promise<StartedTcpFaultProxy>;
  /** Points all proxies at the store's current addresses. Call it after changing the container's networks. */
  moved(): Promise<void>;
  stop(): Promise<void>;
  start(): Promise<void>;
  freeze(): Promise<void>;
  thaw(): Promise<void>;
  /** Closes the proxy. The lab removes the container separately. */
  close(): Promise<void>;
}

export interface StorePlan extends Pick<ContainerPlan, 'command' | 'env' | 'tmpfs' | 'readyTimeoutMs'> {
  readonly port: number;
  ready(endpoint: Endpoint): Promise<boolean>;
}

export async function startStoreContainer(
  context: ContainerContext,
  component: ContainerComponent,
  plan: StorePlan,
): Promise<StoreContainer> {
  const { port, ready, ...containerOptions } = plan;
  const labFolder = context.watchdog.dir;
  const { link } = context;
  const sharedNetwork = context.front;
  const container = await startContainer(labFolder, {
    ...containerOptions,
    part: component.name,
    image: component.image.image,
    networks: [sharedNetwork, ...component.reachedFrom],
    ports: [port],
    ready: (starting) =>
      ready(link.isDirect ? { host: starting.addressIn(sharedNetwork), port } : { host: LOOPBACK, port: starting.published(port) }),
  });
  const endpointIn = (network: LabNetwork): Endpoint => ({ host: container.addressIn(network), port });
  // The proxy connects to the container's address in the shared network. The published port may lead through a node's network, and the
  // store would then mistake clients for that node.
  const currentEndpoint = await link.reach(() => endpointIn(sharedNetwork));
  const proxy = await startTcpFaultProxy({ name: `client->${component.name}`, to: currentEndpoint() });
  const listeners = new Set<() => void>();
  async function retargetProxies(): Promise<void> {
    await container.refresh();
    proxy.retarget(currentEndpoint());
    for (const listener of listeners) listener();
  }
  return {
    container,
    endpoint: { host: LOOPBACK, port: proxy.port },
    endpointIn,
    onMoved: (listener) => void listeners.add(listener),
    async startProxyFor(nodeId, network) {
      const target = await link.reach(() => endpointIn(network));
      const address = link.localAddressFor(network);
      const nodeProxy = await startTcpFaultProxy({ name: `${nodeId}->${component.name}`, to: target(), from: address, listen: address });
      listeners.add(() => nodeProxy.retarget(container.alive() ? target() : CLOSED_ENDPOINT));
      await link.expose(nodeProxy.port);
      return nodeProxy;
    },
    moved: retargetProxies,
    async stop() {
      await container.stop();
      await proxy.refuse();
      // Connections to the address of a stopped container hang, whereas a stopped server refuses them.
      for (const listener of listeners) listener();
    },
    async start() {
      if (container.alive()) return;
      await container.start();
      await retargetProxies();
      await proxy.revert();
    },
    freeze: () => container.pause(),
    thaw: () => container.unpause(),
    close: () => proxy.close(),
  };
}
