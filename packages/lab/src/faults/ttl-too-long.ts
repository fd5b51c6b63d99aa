import { defineFault } from './define-fault.js';
import { expectedFinding, suspect, symptoms } from './expect.js';
import { keysWrittenBy } from './observe/response-keys.js';

/** The lab's cluster file allows at most 15 minutes. */
const WEEK_SECONDS = 7 * 24 * 3600;

/**
 * Fault: on all nodes, cached responses live longer than the cluster file allows. The lab restarts the nodes with a TTL of 1 week. The
 * proof reads the TTL of a new entry of each node from Redis.
 */
export const ttlTooLong = defineFault({
  id: 'ttl-too-long',
  title: 'cached responses live longer than the declared maximum',
  released: true,
  at: 'none',
  nodes: (spec) => spec.nodes.map(({ id }) => id),
  setup: (setup) => ({ ...setup, aisbf: { ...setup.aisbf, response_cache: { ...setup.aisbf.response_cache, ttl: WEEK_SECONDS } } }),
  async prove({ lab }) {
    const ttls: number[] = [];
    for (const node of lab.nodes) {
      const [key = ''] = await keysWrittenBy(lab, node);
      ttls.push(Number(await lab.redis.command('TTL', key)));
    }
    return {
      inForce: ttls.every((seconds) => seconds > lab.spec.maxResponseTtl),
      seen: `new entries of the nodes live ${ttls.join(', ')} s`,
    };
  },
  expect: () => expectedFinding(symptoms.staleCache, 'cache', 'infrastructure', suspect.setting('response_cache.ttl')),
});
