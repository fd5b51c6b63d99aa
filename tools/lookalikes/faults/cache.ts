import { setTimeout as sleep } from 'node:timers/promises';
import { retry } from 'es-toolkit';
import { startRedis } from '../../../packages/lab/src/components/stores/redis.js';
import { deleteRedisKeys } from '../../../packages/lab/src/faults/helpers/delete-redis-keys.js';
import { keysWrittenBy } from '../../../packages/lab/src/faults/observe/response-keys.js';
import type { Lab, Proof } from '../../../packages/lab/src/model/lab.js';
import { FAULTY_NODE, type Lookalike } from '../lookalike.js';
import { allOf, queryRedis, returns, takesAtLeast } from '../proofs.js';

const OTHER_APPLICATIONS_DATABASE = 5;

async function nodeWritesToRedis(lab: Lab): Promise<Proof> {
  const { length } = await keysWrittenBy(lab, lab.node(FAULTY_NODE));
  return { inForce: length > 0, seen: `${FAULTY_NODE} writes ${length} keys to the shared Redis for a chat` };
}

/** Repeats a proof for up to 10 s, for faults that take effect in the background. */
function eventually(prove: () => Promise<Proof>): Promise<Proof> {
  const proveOrThrow = async (): Promise<Proof> => {
    const proof = await prove();
    if (!proof.inForce) throw new Error(`Failed to prove the fault: ${proof.seen}. Please run it again.`);
    return proof;
  };
  return retry(proveOrThrow, { retries: 100, delay: 100 });
}

export const CACHE_LOOKALIKES: readonly Lookalike[] = [
  {
    name: 'redis-url-asks-for-tls',
    resembles: 'cache-unreachable',
    cause: 'redis.url says rediss://, and Redis listens without TLS. Redis is up, and the nodes use it.',
    inject: (injector) => injector.editVariables((value) => value.replace(/^redis:/, 'rediss:')),
    prove: async (lab, env) =>
      allOf(
        { inForce: env['AISBF_REDIS_URL']?.startsWith('rediss:') === true, seen: `redis.url is ${env['AISBF_REDIS_URL']}` },
        await returns('that port without TLS', queryRedis(env['AISBF_REDIS_URL'], 'PING'), /PONG/),
        await nodeWritesToRedis(lab),
      ),
  },
  {
    name: 'cleanup-job-deletes-keys',
    resembles: 'cache-loses-keys',
    cause: 'A cleanup job deletes the keys that match aisbf:*. Another application flushes its own Redis database, which does no harm.',
    observeMs: 5000,
    inject(injector, lab) {
      injector.repeat(700, () => deleteRedisKeys(lab, 'aisbf:'));
      injector.repeat(2000, () => lab.redis.commandIn(OTHER_APPLICATIONS_DATABASE, 'FLUSHDB'));
    },
    async prove({ redis }) {
      await redis.command('MSET', 'aisbf:proof', '1', 'other:proof', '1');
      return eventually(() => returns('aisbf:proof and other:proof', redis.command('MGET', 'aisbf:proof', 'other:proof'), /\[null,"1"\]/));
    },
  },
  {
    name: 'redis-url-names-read-replica',
    resembles: 'cache-refuses-writes',
    cause: 'redis.url names a read replica of the shared Redis. The nodes write to the primary, which accepts every write.',
    async inject(injector, lab) {
      const { host, port } = lab.redis.endpoint;
      await lab.redis.command('CONFIG', 'SET', 'repl-diskless-sync-delay', '0');
      const replica = await startRedis(lab.internals.watchdog, { name: 'redis-replica', args: ['--replicaof', host, String(port)] });
      injector.onRevert(() => replica.stop());
      injector.editVariables((value) => value.replace(`:${port}/`, `:${replica.endpoint.port}/`));
    },
    prove: async (lab, env) =>
      allOf(
        await eventually(() => returns('redis.url', queryRedis(env['AISBF_REDIS_URL'], 'ROLE'), /"slave".*"connected"/)),
        await nodeWritesToRedis(lab),
      ),
  },
  {
    name: 'tunnel-to-redis-stalls',
    resembles: 'cache-responds-late',
    cause: 'The tunnel from this machine to Redis loses packets and stalls. Redis responds to the nodes at once.',
    observeMs: 8000,
    async inject(injector) {
      const tunnel = await injector.linkToStore('redis');
      injector.repeat(1500, async () => {
        tunnel.blackhole();
        await sleep(800);
        await tunnel.revert();
      });
    },
    prove: async (lab, env) =>
      allOf(
        await eventually(() => takesAtLeast(500, 'a PING through the tunnel', () => queryRedis(env['AISBF_REDIS_URL'], 'PING'))),
        await nodeWritesToRedis(lab),
      ),
  },
];
