import type { Lab } from '../../model/lab.js';
import type { LabNode } from '../../model/lab-parts.js';

/**
 * A node that cannot connect to Redis or MySQL uses a local store until it restarts, and only its log shows that.
 * A fallback that the node's files or its release cause does not count, because a restart would not end it.
 */
export async function hasFallenBack(lab: Lab, node: LabNode): Promise<boolean> {
  const { cache, response_cache: responses, database } = node.setup.current().aisbf;
  const log = await node.logSinceStart();
  const leftProviderState = Number.isInteger(cache.redis_port) && /Redis cache.*falling back to SQLite/.test(log);
  const leftResponses = Number.isInteger(responses.redis_port) && /Redis \w+ failed, falling back to memory/.test(log);
  const leftMysql = Number.isInteger(database.mysql_port) && lab.internals.canUseMysql && log.includes('Failed to initialize database');
  return leftProviderState || leftResponses || leftMysql;
}
