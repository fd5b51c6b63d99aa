import { startRedis } from '../../components/stores/redis.js';
import { keysWrittenBy } from '../../faults/observe/response-keys.js';
import { configureResponseCache, declareRedis } from '../changes.js';
import { RESPONSE_CACHE_FAULTS } from '../fault-families.js';
import { noResponseInRedis } from '../proofs/stores.js';
import type { VariationGroup } from '../variation.js';

const NOT_IN_SHARED_REDIS = {
  masks: RESPONSE_CACHE_FAULTS,
  proof: noResponseInRedis,
} as const;

const UNDECLARED = {
  ...NOT_IN_SHARED_REDIS,
  requiredWarning: 'no-node-uses-the-cache',
  sameAs: ['node-memory-cache'],
} as const;

export const caches: VariationGroup = {
  title: 'The response cache is off, or elsewhere',
  variations: [
    {
      ...UNDECLARED,
      id: 'cache-off',
      title: 'the response cache is off',
      apply: (context) => configureResponseCache(context, { enabled: false }),
    },
    {
      ...NOT_IN_SHARED_REDIS,
      id: 'cache-off-declared',
      title: 'the response cache is off, declared with `responseCache: false`',
      apply(context) {
        declareRedis(context, { responseCache: false });
        return configureResponseCache(context, { enabled: false });
      },
    },
    {
      ...UNDECLARED,
      id: 'cache-in-memory',
      title: "each node caches responses in memory, which is AISBF's default",
      apply: (context) => configureResponseCache(context, { backend: 'memory' }),
    },
    {
      ...NOT_IN_SHARED_REDIS,
      id: 'cache-in-memory-declared',
      title: 'each node caches responses in memory, declared with `responseCache: false`',
      apply(context) {
        declareRedis(context, { responseCache: false });
        return configureResponseCache(context, { backend: 'memory' });
      },
    },
    {
      ...UNDECLARED,
      id: 'cache-on-second-redis',
      title: 'responses are cached in a Redis of their own',
      async apply(context) {
        const secondRedis = await startRedis(context.lab.internals.watchdog, { name: 'response-redis' });
        context.onRevert(secondRedis.stop);
        await configureResponseCache(context, { redis_port: secondRedis.endpoint.port });
      },
    },
    {
      id: 'cache-expires-early',
      title: 'cached responses expire within seconds, maybe between a write and a read',
      ranges: { seconds: [1, 8] },
      masks: ['node-short-ttl', 'redis-emptied', 'redis-evicts', 'same-id-two-tenants'],
      apply: (context) => configureResponseCache(context, { ttl: context.chosenValue('seconds') }),
      proof: {
        async run({ lab, chosenValue }) {
          const [key] = await keysWrittenBy(lab, lab.node('aisbf-1'));
          const ttl = key === undefined ? Number.NaN : Number(await lab.redis.command('TTL', key));
          // Redis returns -1 for a key that never expires, and -2 for one that has already expired.
          return { inForce: ttl !== -1 && ttl <= chosenValue('seconds'), seen: `its TTL is ${ttl}` };
        },
      },
    },
  ],
};
