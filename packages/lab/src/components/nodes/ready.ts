import { canBind } from 'fake-aisbf/net';
import type { Lab } from '../../model/lab.js';
import type { LabNode } from '../../model/lab-parts.js';
import { send } from '../../support/send.js';

/** In the playbook, `/health` needs no token. */
export function tokenCheckPath(lab: Lab): string {
  return lab.contract === 'playbook' ? '/version' : '/health';
}

/** The lines that a node logs at startup for its 2 caches. Group 1 matches only if the cache is in Redis. */
const CACHE_LOG_PATTERNS = [
  /Response cache initialized with (?:(Redis)|\w+) backend/gi,
  /Cache manager initialized with (redis) backend|Redis cache initialization failed/gi,
] as const;

/** A node that cannot reach Redis at startup falls back to local caches for good, and only its log shows that. */
async function findRedisProblem(node: LabNode, lab: Lab): Promise<string | undefined> {
  const { cache, response_cache: responses } = node.setup.current().aisbf;
  // A team's files may choose other caches. Without a response cache, a released node connects only when it needs Redis.
  const usesRedis = cache.type === 'redis' && Number.isInteger(cache.redis_port) && responses.enabled && responses.backend === 'redis';
  if (!usesRedis) return undefined;
  const log = node.log();
  const hasLocalCache = CACHE_LOG_PATTERNS.some((pattern) => {
    const lastMatch = [...log.matchAll(pattern)].at(-1);
    if (lastMatch === undefined) return false;
    const [, redisBackend] = lastMatch;
    return redisBackend === undefined;
  });
  if (hasLocalCache) return 'it has a cache outside of Redis';
  const clients = String(await lab.redis.command('CLIENT', 'LIST'));
  if (clients.includes(`addr=${node.spec.host}:`)) return undefined;
  // If this machine cannot bind the node's source address, Redis cannot tell which connections are the node's.
  const isIdentifiable = await canBind(node.spec.host);
  return isIdentifiable ? 'Redis has no connection from it' : undefined;
}

async function findTokenProblem(node: LabNode, lab: Lab): Promise<string | undefined> {
  const rootResponse = await send(`${node.url}/`);
  if (rootResponse.status !== 200) return `GET / returns ${rootResponse.status}`;
  const globalIdentity = node === lab.staging ? lab.spec.stagingIdentity : lab.spec.identities.find(({ kind }) => kind === 'global');
  const { auth, database } = node.setup.current().aisbf;
  const checkUrl = `${node.url}${tokenCheckPath(lab)}`;
  if (globalIdentity !== undefined && auth.tokens.includes(lab.token(globalIdentity.id))) {
    const globalResponse = await send(checkUrl, { token: lab.token(globalIdentity.id) });
    if (globalResponse.status !== 200)
      return `the global token of ${globalIdentity.id} gets ${globalResponse.status} ${globalResponse.text}`;
  }
  const testUser = lab.spec.identities.find(({ harness }) => harness === true);
  if (testUser === undefined || !lab.internals.canUseMysql) return undefined;
  if (node === lab.staging || !auth.enabled || database.type !== 'mysql' || !Number.isInteger(database.mysql_port)) return undefined;
  const userResponse = await send(checkUrl, { token: lab.token(testUser.id) });
  // Users may not access this path. A 403 with this text shows that the node found the token in MySQL.
  if (userResponse.status === 403 && userResponse.text.includes('User tokens cannot access')) return undefined;
  return `the token of ${testUser.id}, which is stored in MySQL, gets ${userResponse.status} ${userResponse.text}`;
}

/** @throws if it is not ready, because test results would then be meaningless */
export async function assertNodeReady(lab: Lab, node: LabNode): Promise<void> {
  const why = (await findTokenProblem(node, lab)) ?? (await findRedisProblem(node, lab));
  if (why !== undefined) throw new Error(`Failed to prove ${node.spec.id} ready: ${why}. Please read its log:\n${node.log()}`);
}

const MAX_STARTS = 3;

/**
 * On a busy machine, a node's connection to Redis can time out after 5 s. The node never tries to connect again, so this function restarts
 * it.
 * @throws if it is still not ready
 */
export async function ensureStartedNodeReady(lab: Lab, node: LabNode): Promise<void> {
  for (let starts = 1; starts < MAX_STARTS; starts += 1) {
    const redisProblem = await findRedisProblem(node, lab);
    if (redisProblem === undefined) break;
    await node.restart();
  }
  await assertNodeReady(lab, node);
}
