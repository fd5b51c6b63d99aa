import { defineFault } from './define-fault.js';
import { expectedFinding, suspect, symptoms } from './expect.js';
import { formatKeyList, keysWrittenBy } from './observe/response-keys.js';

/**
 * Fault: staging writes under production's key prefixes in the shared Redis, although the cluster file declares separate ones. The lab
 * restarts the staging node with production's prefixes. The proof watches which keys it writes for a chat.
 */
export const sharedPrefix = defineFault({
  id: 'shared-prefix',
  title: "another environment writes under production's prefixes",
  released: true,
  at: 'environment',
  nodes: (spec) => [spec.staging.id],
  setup(setup, { lab }) {
    const { cachePrefix, responsePrefix } = lab.spec.environments.production;
    const { cache, response_cache: response } = setup.aisbf;
    return {
      ...setup,
      aisbf: {
        ...setup.aisbf,
        cache: { ...cache, redis_key_prefix: cachePrefix },
        response_cache: { ...response, redis_key_prefix: responsePrefix },
      },
    };
  },
  async prove({ lab }) {
    const keys = await keysWrittenBy(lab, lab.staging);
    const { responsePrefix } = lab.spec.environments.production;
    return { inForce: keys.some((key) => key.startsWith(responsePrefix)), seen: `staging's node writes ${formatKeyList(keys)}` };
  },
  expect: ({ environments }) =>
    expectedFinding(symptoms.staleCache, 'cache', 'infrastructure', suspect.environment(environments.staging.name)),
});
