import type { Lab } from '../../lab.js';
import { rotationsOnDisk } from './files.js';

/** Counts the nodes on which the provider has a fallback, meaning that it is in a rotation with another member. */
export async function countNodesWithFallback(lab: Lab, provider: string): Promise<number> {
  const files = await Promise.all(lab.nodes.map(rotationsOnDisk));
  return files.filter((rotations) => rotations.some((members) => members.includes(provider) && members.length > 1)).length;
}
