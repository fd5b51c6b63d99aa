import type { BalancerContainer } from './balancer-container.js';
import type { Docker } from './connect.js';
import type { DockerNode } from './docker-node.js';
import type { HostLink } from './host-link.js';
import type { StoreContainer } from './store-container.js';

/** The containers of a lab on the docker engine, for faults that act on containers or their networks. */
export interface DockerHandles {
  readonly docker: Docker;
  readonly link: HostLink;
  readonly mysql: StoreContainer;
  readonly redis: StoreContainer;
  readonly balancer: BalancerContainer;
  /** Returns the node with that id. */
  node(id: string): DockerNode;
}
