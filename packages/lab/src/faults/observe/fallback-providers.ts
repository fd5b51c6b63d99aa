import type { Lab } from '../../model/lab.js';
import { rotationsOnDisk } from './files.js';

/** Counts the nodes on which the provider has a fallback, meaning that a rotation has it and another member. */
export async function countNodesWithFallback(lab: Lab, provider: string): Promise<number> {
  const rotationsByNode = await Promise.all(lab.nodes.map(rotationsOnDisk));
  const offersFallback = (memberIds: readonly string[]): boolean => memberIds.includes(provider) && memberIds.some((id) => id !== provider);
  return rotationsByNode.filter((rotations) => rotations.some(offersFallback)).length;
}
