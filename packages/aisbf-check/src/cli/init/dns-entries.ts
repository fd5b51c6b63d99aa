import { hostOf, machinesAmong, urlAt } from '../../cluster-file/dns-names.js';
import type { DiscoveredNode } from './discovery/observations.js';

const machinesOf = ({ addresses }: DiscoveredNode): readonly string[] =>
  machinesAmong(addresses.map((address) => hostOf(`http://${address}`)));

/** Returns the number of machines that have this node's host name, if there are several. */
export function machineCountOf(node: DiscoveredNode): number | undefined {
  const { length } = machinesOf(node);
  return length > 1 ? length : undefined;
}

/** A balancer names each machine of a host name by its own address. */
export function onePerMachine(node: DiscoveredNode): readonly DiscoveredNode[] {
  const machines = machinesOf(node);
  return machines.length > 1 ? machines.map((address) => ({ ...node, url: urlAt(node.url, address), addresses: [] })) : [node];
}
