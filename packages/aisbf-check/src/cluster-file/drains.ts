import { isEqual } from 'es-toolkit';
import { isExpired } from '../model/reprieve.js';
import type { Cluster, ClusterNode } from './cluster.js';

function withDrainAt({ drain, expiredDrain, ...node }: ClusterNode, now: Date): ClusterNode {
  const declared = drain ?? expiredDrain;
  if (declared === undefined) return node;
  return isExpired(declared, now) ? { ...node, expiredDrain: declared } : { ...node, drain: declared };
}

/** Decides which drains apply. A record stores that decision, so its result does not depend on the day on which it is judged. */
export function withDrainsAt(cluster: Cluster, now = new Date()): Cluster {
  const nodes = cluster.nodes.map((node) => withDrainAt(node, now));
  return isEqual(nodes, cluster.nodes) ? cluster : { ...cluster, nodes };
}
