import type { Destination } from '../model/probe-request.js';
import type { Cluster, Tls } from './cluster.js';

/** The connection settings of a node, of the balancer, or of a neighbour (another environment on the same MySQL or Redis). */
export interface TargetAddress {
  readonly url: string;
  /** The Host header to send instead of the host in `url`. */
  readonly host?: string | undefined;
  readonly tls?: Tls | undefined;
}

/** Looks up the connection settings of a request's destination. Returns undefined if the cluster does not have that destination. */
export function targetAddressOf(to: Destination, cluster: Cluster): TargetAddress | undefined {
  if (to.kind === 'node') return cluster.nodes.find(({ id }) => id === to.id);
  // The cluster file declares the balancer under the key `entry`, and a neighbour's address under `probe`.
  if (to.kind === 'balancer') return cluster.entry;
  return cluster.neighbours.find(({ name }) => name === to.name)?.probe;
}
