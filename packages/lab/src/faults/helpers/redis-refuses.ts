import type { Lab } from '../../model/lab.js';
import type { FaultEvidence } from '../fault-definition.js';
import { sendUniqueChat } from '../observe/chat.js';
import { readRedisCounter } from '../observe/redis-counters.js';

/**
 * Proves that Redis refuses the nodes' writes: a chat succeeds, but the node's attempt to cache it raises Redis's counter of `error` (e.g.
 * `OOM`).
 */
export async function proveRedisRefusesWrites(lab: Lab, error: string): Promise<FaultEvidence> {
  const [node] = lab.nodes;
  if (node === undefined) return { isActive: false, observed: 'the lab has no node' };
  const before = await readRedisCounter(lab, 'errorstats', error);
  const { status } = await sendUniqueChat(lab, node);
  const after = await readRedisCounter(lab, 'errorstats', error);
  return {
    isActive: status === 200 && after > before,
    observed: `a chat through ${node.spec.name} returns ${status}; meanwhile Redis refused ${after - before} commands with ${error}`,
  };
}
