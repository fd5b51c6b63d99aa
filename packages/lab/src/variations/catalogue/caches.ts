import { keysWrittenBy } from '../../faults/observe/response-keys.js';
import { startRedis } from '../../stores/redis.js';
import { configureResponseCache, declareRedis } from '../changes.js';
import { RESPONSE_CACHE_FAULTS } from '../fault-families.js';
import { noResponseInRedis } from '../proofs/stores.js';
import type { VariationGroup } from '../variation.js';

/** These fields apply to every variation that caches no response in the declared Redis. */
const NOT_IN_SHARED_REDIS = { masks: RESPONSE_CACHE_FAULTS, proof: noResponseInRedis } as const;
/** If the cluster file does not declare that, the diagnosis must give the warning that `says` names. */
const UNDECLARED = { ...NOT_IN_SHARED_REDIS, says: 'no-node-uses-the-cache', sameAs: ['node-memory-cache'] } as const;

/** Healthy clusters whose response cache is disabled, short-lived or outside the shared Redis. See ../variation.ts for the fields. */
export const caches: VariationGroup = {
  title: 'The response cache is off, or elsewhere',
  variations: [
    {
      ...UNDECLARED,
      id: 'cache-off',
      title: 'the response cache is off',
      apply: (site) => configureResponseCache(site, { enabled: false }),
    },
    {
      ...NOT_IN_SHARED_REDIS,
      id: 'cache-off-declared',
      title: 'the response cache is off, declared with `responseCache: false`',
      apply(site) {
        declareRedis(site, { responseCache: false });
        return configureResponseCache(site, { enabled: false });
      },
    },
    {
      ...UNDECLARED,
      id: 'cache-in-memory',
      title: "each node caches responses in memory, which is AISBF's default",
      apply: (site) => configureResponseCache(site, { backend: 'memory' }),
    },
    {
      ...NOT_IN_SHARED_REDIS,
      id: 'cache-in-memory-declared',
      title: 'each node caches responses in memory, declared with `responseCache: false`',
      apply(site) {
        declareRedis(site, { responseCache: false });
        return configureResponseCache(site, { backend: 'memory' });
      },
    },
    {
      ...UNDECLARED,
      id: 'cache-on-second-redis',
      title: 'responses are cached in a Redis of their own',
      async apply(site) {
        const second = await startRedis(site.lab.internals.warden, { name: 'response-redis' });
        site.onRevert(second.stop);
        await configureResponseCache(site, { redis_port: second.endpoint.port });
      },
    },
    {
      id: 'cache-expires-early',
      title: 'cached responses expire within seconds, maybe between a write and a read',
      unsteady: true,
      ranges: { seconds: [1, 8] },
      masks: ['node-short-ttl', 'redis-emptied', 'redis-evicts', 'same-id-two-tenants'],
      apply: (site) => configureResponseCache(site, { ttl: site.drawn('seconds') }),
      proof: {
        text: '`TTL` of a new entry',
        async run({ lab, drawn }) {
          const [key] = await keysWrittenBy(lab, lab.node('aisbf-1'));
          const ttl = key === undefined ? Number.NaN : Number(await lab.redis.command('TTL', key));
          // Redis returns -1 for a key that never expires, and -2 for one that has already expired.
          return { inForce: ttl !== -1 && ttl <= drawn('seconds'), seen: `its TTL is ${ttl}` };
        },
      },
    },
  ],
};
