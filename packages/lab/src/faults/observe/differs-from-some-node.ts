import type { Lab } from '../../model/lab.js';

/**
 * Returns whether a node has a symptom while at least one other node is free of it. Several nodes may have the symptom, because a fault can
 * be injected on several. In a lab with only 1 node, it is enough that this node has the symptom.
 */
export function differsFromSomeNode(nodeId: string, idsWithSymptom: readonly string[], { nodes }: Pick<Lab, 'nodes'>): boolean {
  if (!idsWithSymptom.includes(nodeId)) return false;
  const isOnlyNode = nodes.length === 1;
  const isSomeNodeHealthy = idsWithSymptom.length < nodes.length;
  return isOnlyNode || isSomeNodeHealthy;
}
