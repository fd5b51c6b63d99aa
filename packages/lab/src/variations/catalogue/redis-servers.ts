import { range } from 'es-toolkit';
import { declareRedis } from '../changes.js';
import { redisReplies } from '../proofs/stores.js';
import type { VariationContext, VariationGroup } from '../variation.js';

async function addKeys({ lab, chosenValue, onRevert }: VariationContext, prefix: string): Promise<void> {
  const keys = range(chosenValue('keys')).map((index) => `${prefix}${index}`);
  await lab.redis.command('MSET', ...keys.flatMap((key) => [key, 'foreign']));
  onRevert(() => lab.redis.command('DEL', ...keys));
}

export const redisServers: VariationGroup = {
  title: 'Redis servers',
  variations: [
    {
      id: 'valkey',
      title: 'the cache is Valkey',
      needs: ['valkey'],
      ownLab: { redis: { program: 'valkey' } },
      proof: redisReplies('INFO server', 'valkey_version'),
    },
    {
      id: 'redis-8',
      title: 'the cache is Redis 8',
      needs: ['redis-8'],
      ownLab: { redis: { program: 'redis-8' } },
      proof: redisReplies('INFO server', 'redis_version:8'),
    },
    {
      id: 'managed-redis',
      title: 'Redis has no `CONFIG`, `DEBUG` and `REPLICAOF`, as at a cloud provider',
      // Renaming a command to the empty string removes it.
      ownLab: { redis: { args: ['CONFIG', 'DEBUG', 'REPLICAOF'].flatMap((command) => ['--rename-command', command, '']) } },
      // These faults cannot be injected without the removed commands.
      excludes: ['redis-full', 'redis-read-only', 'redis-cannot-save', 'redis-evicts'],
      proof: redisReplies('CONFIG GET maxmemory', 'unknown command'),
    },
    {
      id: 'redis-read-only-account',
      title: 'the cluster file has an account that may only read, without `MONITOR`',
      async apply(context) {
        const { redis } = context.lab;
        await redis.command(...'ACL SETUSER reader on nopass ~* +@read +@connection +info +time'.split(' '));
        context.onRevert(() => redis.command('ACL', 'DELUSER', 'reader'));
        // A cluster file accepts a password only as a variable. Any variable works, because this account accepts every password.
        declareRedis(context, { url: `redis://reader:\${AISBF_DASHBOARD_PASSWORD}@${redis.endpoint.host}:${redis.endpoint.port}/0` });
      },
      proof: redisReplies('ACL USERS', 'reader'),
    },
    {
      id: 'redis-lru',
      title: 'Redis has a memory limit with `allkeys-lru`, far from reached, and an append-only file',
      ownLab: { redis: { args: ['--maxmemory', '256mb', '--maxmemory-policy', 'allkeys-lru', '--appendonly', 'yes'] } },
      proof: redisReplies('INFO memory', 'allkeys-lru'),
    },
    {
      id: 'redis-shared-with-others',
      title: 'another application keeps many keys in the same Redis',
      ranges: { keys: [5000, 20_000] },
      apply: (context) => addKeys(context, 'shop:session:'),
      proof: redisReplies('GET shop:session:0', 'foreign'),
    },
    {
      id: 'keys-of-another-environment',
      title: 'an environment that the cluster file does not name has keys below its own prefix',
      ranges: { keys: [50, 1000] },
      apply: (context) => addKeys(context, 'aisbf:dev:response:'),
      allowedWarning: 'stray-keys',
      proof: redisReplies('GET aisbf:dev:response:0', 'foreign'),
    },
    {
      id: 'redis-closes-idle',
      title: 'Redis closes connections that are idle for a second',
      ownLab: { redis: { args: ['--timeout', '1'] } },
      proof: redisReplies('CONFIG GET timeout', 'timeout,1'),
    },
  ],
};
