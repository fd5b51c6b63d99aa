/** Verifies that a lab's nodes are ready for tests. `lab.spec` describes the cluster, and its identities are the holders of API tokens. */
import { canBind } from 'fake-aisbf/net';
import type { Lab } from './lab.js';
import type { LabNode } from './lab-parts.js';
import { send } from './send.js';

/**
 * Returns a path whose status shows whether a node accepts a token.
 * On nodes that behave as AISBF is documented (the contract `playbook`), `/health` needs no token.
 */
export function tokenCheckPath(lab: Lab): string {
  return lab.contract === 'playbook' ? '/version' : '/health';
}

/** The lines that a node logs at startup for its 2 caches. Group 1 matches only if the cache is in Redis. */
const CACHE_LOG_PATTERNS = [
  /Response cache initialized with (?:(Redis)|\w+) backend/gi,
  /Cache manager initialized with (redis) backend|Redis cache initialization failed/gi,
] as const;

/**
 * Returns why a node is not using Redis, or undefined if it is. A node that cannot reach Redis at startup falls back to local caches
 * for good, and only its log shows that.
 */
async function findRedisProblem(node: LabNode, lab: Lab): Promise<string | undefined> {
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

/** Returns why a node does not handle the lab's tokens as it should, or undefined if it does. */
async function findTokenProblem(node: LabNode, lab: Lab): Promise<string | undefined> {
  const root = await send(`${node.url}/`);
  if (root.status !== 200) return `GET / returns ${root.status}`;
  const globalIdentity = node === lab.staging ? lab.spec.stagingIdentity : lab.spec.identities.find(({ kind }) => kind === 'global');
  const checkUrl = `${node.url}${tokenCheckPath(lab)}`;
  if (globalIdentity !== undefined) {
    const globalResponse = await send(checkUrl, { token: lab.token(globalIdentity.id) });
    if (globalResponse.status !== 200)
      return `the global token of ${globalIdentity.id} gets ${globalResponse.status} ${globalResponse.text}`;
  }
  // `harness` marks the dedicated test user, who exists only in production.
  const user = lab.spec.identities.find(({ harness }) => harness === true);
  if (user === undefined) return undefined;
  if (node === lab.staging || lab.spec.authentication === false) return undefined;
  const userResponse = await send(checkUrl, { token: lab.token(user.id) });
  // This 403 shows that the node found the token in MySQL.
  if (userResponse.status === 403 && userResponse.text.includes('User tokens cannot access')) return undefined;
  return `the token of ${user.id}, which is stored in MySQL, gets ${userResponse.status} ${userResponse.text}`;
}

/**
 * Verifies that a node is ready: it serves `GET /`, accepts a global token, recognises a user's token and is connected to Redis.
 * @throws if it is not ready, because test results would then be meaningless
 */
export async function assertNodeReady(lab: Lab, node: LabNode): Promise<void> {
  const why = (await findTokenProblem(node, lab)) ?? (await findRedisProblem(node, lab));
  if (why !== undefined) throw new Error(`Failed to prove ${node.spec.id} ready: ${why}. Please read its log:\n${node.log()}`);
}

/** The most times that a node is started before its lack of Redis counts as a failure. */
const MAX_STARTS = 3;

/**
 * Verifies that a node that has just started is ready. On a busy machine a node can hit its 5 s timeout for Redis and never
 * try again, so such a node is restarted.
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
