import type { LabNode } from '../../model/lab-parts.js';
import type { LabSpec } from '../../topology/spec.js';
import type { BalancerUpstream } from './balancer.js';

/** The response header in which the balancer names the node that responded, by its id in the cluster file. */
export const UPSTREAM_HEADER = 'x-aisbf-upstream';

export function balancerUpstreams(labSpec: LabSpec, nodes: readonly LabNode[], host: string): BalancerUpstream[] {
  const upstreams = nodes.map(({ spec: { name }, wires }) => ({ name, endpoint: { host, port: wires.balancer.port } }));
  if (labSpec.order === undefined) return upstreams;
  const orderedNames = labSpec.order.nodes.map((id) => labSpec.nodes.find((node) => node.id === id)?.name);
  return upstreams.toSorted((left, right) => orderedNames.indexOf(left.name) - orderedNames.indexOf(right.name));
}
