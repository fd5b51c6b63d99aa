import { defineFault } from './define-fault.js';
import { expectedWarning, suspect, symptoms } from './expect.js';
import { keysWrittenBy } from './observe/response-keys.js';

/**
 * Fault: one node's cached responses expire much sooner than the others'. The lab restarts it with a shorter TTL. The proof reads the TTL
 * of a new entry from Redis.
 */
export const nodeShortTtl = defineFault({
  id: 'node-short-ttl',
  title: "a node's cached responses expire too soon",
  released: true,
  at: 'node',
  // The TTL is in seconds. The other nodes use 600.
  ranges: { ttl: [30, 300] },
  // It takes 3 nodes to identify the one that differs.
  targets: (spec) => (spec.nodes.length < 3 ? [] : spec.nodes.map(({ id }) => id)),
  nodes: (_spec, target) => [target],
  setup: (setup, { drawn }) => ({
    ...setup,
    aisbf: { ...setup.aisbf, response_cache: { ...setup.aisbf.response_cache, ttl: Math.round(drawn('ttl')) } },
  }),
  async prove({ lab, place: target, drawn }) {
    const [key = ''] = await keysWrittenBy(lab, lab.node(target));
    const seconds = Number(await lab.redis.command('TTL', key));
    return { inForce: seconds > 0 && seconds <= Math.round(drawn('ttl')), seen: `a new entry of ${target} lives ${seconds} s` };
  },
  expect: (spec, target) => expectedWarning(symptoms.staleCache, 'cache', 'infrastructure', suspect.node(spec, target)),
});
