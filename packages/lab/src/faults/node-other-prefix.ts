import { defineFault } from './define-fault.js';
import { deleteRedisKeys } from './delete-redis-keys.js';
import { expectedFinding, suspect, symptoms } from './expect.js';
import { formatKeyList, keysWrittenBy } from './observe/response-keys.js';
import { withResponsePrefix } from './setup-edits.js';

const OTHER_PREFIX = 'aisbf:blue:response:';

/**
 * Fault: one node's response cache uses a different key prefix than the others. The lab restarts the node with that prefix. The proof
 * watches which Redis keys the node writes for a chat.
 */
export const nodeOtherPrefix = defineFault({
  id: 'node-other-prefix',
  title: "a node's response-cache prefix differs",
  released: true,
  at: 'node',
  nodes: (_spec, target) => [target],
  setup: (setup) => withResponsePrefix(setup, OTHER_PREFIX),
  undo: ({ lab }) => deleteRedisKeys(lab, OTHER_PREFIX),
  async prove({ lab, place: target }) {
    const keys = await keysWrittenBy(lab, lab.node(target));
    return {
      inForce: keys.length > 0 && keys.every((key) => key.startsWith(OTHER_PREFIX)),
      seen: `${target} writes ${formatKeyList(keys)}`,
    };
  },
  expect: (spec, target) => expectedFinding(symptoms.staleCache, 'cache', 'infrastructure', suspect.node(spec, target)),
});
