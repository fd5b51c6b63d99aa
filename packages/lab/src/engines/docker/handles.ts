import type { BalancerContainer } from './balancer-container.js';
import type { Docker } from './connect.js';
import type { DockerNode } from './docker-node.js';
import type { HostLink } from './host-link.js';
import type { StoreContainer } from './store-container.js';

export interface DockerHandles {
  readonly docker: Docker;
  readonly link: HostLink;
  readonly mysql: StoreContainer;
  readonly redis: StoreContainer;
  readonly balancer: BalancerContainer;
  node(id: string): DockerNode;
}
