import { defineFault } from './define-fault.js';
import { deleteRedisKeys } from './delete-redis-keys.js';
import { expectedFinding, suspect, symptoms } from './expect.js';
import { formatKeyList, keysWrittenBy } from './observe/response-keys.js';
import { withResponsePrefix } from './setup-edits.js';

/** AISBF uses this prefix if `response_cache.redis_key_prefix` is not set. */
const DEFAULT_PREFIX = 'aisbf:response:';

/**
 * Fault: every node has a prefix for the general cache, but the response cache's prefix, a separate setting, still has its default. The
 * lab restarts the nodes with that setting. The proof watches which Redis keys each node writes for a chat.
 */
export const defaultResponsePrefix = defineFault({
  id: 'default-response-prefix',
  title: "the response cache's prefix was left at its default",
  released: true,
  at: 'none',
  nodes: (spec) => spec.nodes.map(({ id }) => id),
  setup: (setup) => withResponsePrefix(setup, DEFAULT_PREFIX),
  undo: ({ lab }) => deleteRedisKeys(lab, DEFAULT_PREFIX),
  async prove({ lab }) {
    const written: string[] = [];
    let inForce = true;
    for (const node of lab.nodes) {
      const keys = await keysWrittenBy(lab, node);
      written.push(`${node.spec.id} writes ${formatKeyList(keys)}`);
      inForce &&= keys.length > 0 && keys.every((key) => key.startsWith(DEFAULT_PREFIX));
    }
    return { inForce, seen: written.join('; ') };
  },
  expect: () => expectedFinding(symptoms.staleCache, 'cache', 'infrastructure', suspect.setting('response_cache.redis_key_prefix')),
});
