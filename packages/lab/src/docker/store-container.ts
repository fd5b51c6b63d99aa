import { LOOPBACK } from 'fake-aisbf/net';
import type { Endpoint } from '../net/endpoint.js';
import { startWire } from '../net/wire.js';
import { type ContainerPlan, type LabContainer, startContainer } from './container.js';
import type { ContainerComponent, ContainerContext } from './container-context.js';
import type { LabNetwork } from './networks.js';

/** A store (MySQL or Redis) in a container. Clients reach it through a TCP proxy whose address stays the same across restarts. */
export interface StoreContainer {
  readonly container: LabContainer;
  /** The loopback address for clients. */
  readonly endpoint: Endpoint;
  /** Returns the store's address in a node's network. */
  endpointIn(network: LabNetwork): Endpoint;
  /** Registers a listener that is called when the store's addresses may have changed. */
  onMoved(listener: () => void): void;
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
  /** Whether the store responds at that address. */
  ready(endpoint: Endpoint): Promise<boolean>;
}

/** Starts a store that clients can reach on loopback, and nodes through their own networks. */
export async function startStore(context: ContainerContext, part: ContainerComponent, plan: StorePlan): Promise<StoreContainer> {
  const { port, ready, ...rest } = plan;
  const container = await startContainer(context.warden.dir, {
    ...rest,
    part: part.name,
    image: part.image.image,
    networks: [context.front, ...part.reachedFrom],
    ports: [port],
    ready: (view) => ready({ host: view.addressIn(context.front), port }),
  });
  // The proxy avoids the published port, which may lead through a node's network and make clients look like that node.
  // The container's address changes at each start, but the proxy's address in the cluster file does not.
  const currentEndpoint = (): Endpoint => ({ host: container.addressIn(context.front), port });
  const wire = await startWire({ name: `client->${part.name}`, to: currentEndpoint() });
  const listeners = new Set<() => void>();
  async function moved(): Promise<void> {
    await container.refresh();
    wire.retarget(currentEndpoint());
    for (const listener of listeners) listener();
  }
  return {
    container,
    endpoint: { host: LOOPBACK, port: wire.port },
    endpointIn: (network) => ({ host: container.addressIn(network), port }),
    onMoved: (listener) => void listeners.add(listener),
    moved,
    async stop() {
      await container.stop();
      await wire.refuse();
    },
    async start() {
      if (container.alive()) return;
      await container.start();
      await moved();
      await wire.revert();
    },
    freeze: () => container.pause(),
    thaw: () => container.unpause(),
    close: () => wire.close(),
  };
}
