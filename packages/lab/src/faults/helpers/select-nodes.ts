import type { LabSpec } from '../../topology/spec.js';

/** Selects every node behind the balancer. */
export const allNodes = (labSpec: LabSpec): readonly string[] => labSpec.nodes.map(({ id }) => id);

/** Selects only the node that the fault is injected into. */
export const onlyTargetNode = (_labSpec: LabSpec, targetNodeId: string): readonly string[] => [targetNodeId];

/** Returns a function that selects every node if the lab has at least `minNodes` of them, and otherwise none. */
export function allNodesIfAtLeast(minNodes: number): (labSpec: LabSpec) => readonly string[] {
  return (labSpec) => (labSpec.nodes.length < minNodes ? [] : allNodes(labSpec));
}
