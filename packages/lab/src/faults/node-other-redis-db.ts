import { defineFault } from './define-fault.js';
import { expectedFinding, suspect, symptoms } from './expect.js';
import { sendUniqueChat } from './observe/chat.js';

const OTHER_DB = 1;

/**
 * Fault: one node keeps its caches in another database number of the shared Redis, under the same keys. The lab restarts the node with
 * that setting. The proof sends a chat and finds its response in that database.
 */
export const nodeOtherRedisDb = defineFault({
  id: 'node-other-redis-db',
  title: "a node's caches are in another database of the shared Redis",
  released: true,
  at: 'node',
  nodes: (_spec, target) => [target],
  setup(setup) {
    const { cache, response_cache: response } = setup.aisbf;
    const cacheSettings = { cache: { ...cache, redis_db: OTHER_DB }, response_cache: { ...response, redis_db: OTHER_DB } };
    return { ...setup, aisbf: { ...setup.aisbf, ...cacheSettings } };
  },
  async undo({ lab }) {
    await lab.redis.commandIn(OTHER_DB, 'FLUSHDB');
  },
  async prove({ lab, place: target }) {
    await sendUniqueChat(lab, lab.node(target));
    const found = await lab.redis.commandIn(OTHER_DB, 'KEYS', `${lab.spec.environments.production.responsePrefix}*`);
    const keyCount = Array.isArray(found) ? found.length : 0;
    return { inForce: keyCount > 0, seen: `after a chat through ${target} database ${OTHER_DB} holds ${keyCount} responses` };
  },
  expect: (spec, target) => expectedFinding(symptoms.staleCache, 'cache', 'infrastructure', suspect.node(spec, target)),
});
