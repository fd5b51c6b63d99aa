import type { LabNode } from './lab-parts.js';
import type { BalancerUpstream } from './net/balancer.js';
import type { LabSpec } from './spec/spec.js';

/** The response header in which the balancer names the node that responded, by its id in the cluster file. */
export const UPSTREAM_HEADER = 'x-aisbf-upstream';

export function balancerUpstreams(labSpec: LabSpec, nodes: readonly LabNode[], host: string): BalancerUpstream[] {
  const upstreams = nodes.map(({ spec: { name }, wires }) => ({ name, endpoint: { host, port: wires.balancer.port } }));
  if (labSpec.order === undefined) return upstreams;
  const orderedNames = labSpec.order.nodes.map((id) => labSpec.nodes.find((node) => node.id === id)?.name);
  return upstreams.toSorted((left, right) => orderedNames.indexOf(left.name) - orderedNames.indexOf(right.name));
}
