import type { Destination } from '../model/probe-request.js';
import type { Cluster, Entry, Tls } from './cluster.js';

export interface TargetAddress {
  readonly url: string;
  readonly host?: string | undefined;
  readonly tls?: Tls | undefined;
  readonly headers?: Entry['headers'];
}

export function targetAddressOf(to: Destination, cluster: Cluster): TargetAddress | undefined {
  if (to.kind === 'node') return cluster.nodes.find(({ id }) => id === to.id);
  if (to.kind === 'balancer') return cluster.entry;
  return cluster.neighbours.find(({ name }) => name === to.name)?.probe;
}
