import { defineFault } from './define-fault.js';
import { expectedFinding, suspect, symptoms } from './expect.js';
import { sendUniqueChat, summarizeReply } from './observe/chat.js';
import { responsesWritten, watchRedis } from './observe/redis-monitor.js';

/**
 * Fault: one node caches responses in its own memory, by configuration or because Redis was unreachable when it started. The lab restarts
 * the node with that setting. The proof shows that a chat succeeds without the node writing a response to Redis.
 */
export const nodeMemoryCache = defineFault({
  id: 'node-memory-cache',
  title: "a node's response cache is in its own memory",
  released: true,
  at: 'node',
  nodes: (_spec, target) => [target],
  setup: (setup) => ({ ...setup, aisbf: { ...setup.aisbf, response_cache: { ...setup.aisbf.response_cache, backend: 'memory' } } }),
  async prove({ lab, place: target }) {
    const node = lab.node(target);
    let responseSummary = 'nothing';
    let hasSucceeded = false;
    const commands = await watchRedis(lab.redis.endpoint, async () => {
      const response = await sendUniqueChat(lab, node);
      hasSucceeded = response.status === 200;
      responseSummary = summarizeReply(response);
    });
    const keys = responsesWritten(commands, node.spec.host);
    return {
      inForce: hasSucceeded && keys.length === 0,
      seen: `${target} returns ${responseSummary} and stores ${keys.length} responses in Redis`,
    };
  },
  expect: (spec, target) => expectedFinding(symptoms.staleCache, 'cache', 'infrastructure', suspect.node(spec, target)),
});
