import type { Cluster } from '../../../cluster-file/cluster.js';
import { RedisProbe } from '../../../runner/transports/stores/redis-probe.js';
import type { RedisScan } from './observations.js';

/** These patterns match the nodes' state keys and their response cache keys. `init` infers the configured key prefixes from the matches. */
const PATTERNS = ['*aisbf:provider_*', '*endpoint:*|model:*'] as const;

/** Scans Redis for the names of keys that AISBF writes, up to the cluster's scan limit. It never reads a value. */
export async function scanRedisKeys(cluster: Cluster): Promise<RedisScan> {
  const probe = new RedisProbe(cluster);
  try {
    const keys: string[] = [];
    let truncated = false;
    for (const pattern of PATTERNS) {
      const op = { name: 'scan', pattern } as const;
      const outcome = await probe.send({ kind: 'redis', key: pattern, effect: 'read', factors: {}, op });
      if (outcome.kind === 'unanswered') return { keys, truncated, problem: outcome.message };
      if (outcome.kind === 'withheld') return { keys, truncated, problem: outcome.detail };
      if (outcome.answer.kind !== 'redis') continue;
      keys.push(...(outcome.answer.keys ?? []));
      truncated ||= outcome.answer.truncated === true;
    }
    return { keys, truncated };
  } finally {
    await probe.close();
  }
}
