import { canBind } from 'fake-aisbf/net';
import type { Lab } from './lab.js';
import type { LabNode } from './lab-parts.js';
import { send } from './send.js';

/** Where a node says of a token whether it knows it: `/health` is open where the documented surface holds. */
export function tokenDoor(lab: Lab): string {
  return lab.contract === 'playbook' ? '/version' : '/health';
}

/** What a node says at each start of its two caches: whether they are in Redis. */
const CACHES = [
  /Response cache initialized with (?:(Redis)|\w+) backend/gi,
  /Cache manager initialized with (redis) backend|Redis cache initialization failed/gi,
] as const;

/** A node that cannot reach Redis when it starts keeps its caches elsewhere from then on, and only its log tells. */
async function redisRefusal(node: LabNode, lab: Lab): Promise<string | undefined> {
  const log = node.log();
  const isElsewhere = CACHES.some((pattern) => {
    const last = [...log.matchAll(pattern)].at(-1);
    return last !== undefined && last[1] === undefined;
  });
  if (isElsewhere) return 'it has a cache outside of Redis';
  const clients = String(await lab.redis.command('CLIENT', 'LIST'));
  if (clients.includes(`addr=${node.spec.host}:`) || !(await canBind(node.spec.host))) return undefined;
  return 'Redis has no connection of it';
}

async function tokenRefusal(node: LabNode, lab: Lab): Promise<string | undefined> {
  const root = await send(`${node.url}/`);
  if (root.status !== 200) return `GET / answers ${root.status}`;
  const global = node === lab.staging ? lab.spec.stagingIdentity : lab.spec.identities.find(({ kind }) => kind === 'global');
  const door = `${node.url}${tokenDoor(lab)}`;
  if (global !== undefined) {
    const accepted = await send(door, { token: lab.token(global.id) });
    if (accepted.status !== 200) return `the global token of ${global.id} is answered ${accepted.status} ${accepted.text}`;
  }
  const user = lab.spec.identities.find(({ harness }) => harness === true);
  if (user === undefined || node === lab.staging || lab.spec.authentication === false) return undefined;
  const known = await send(door, { token: lab.token(user.id) });
  if (known.status === 403 && known.text.includes('User tokens cannot access')) return undefined;
  return `the token of ${user.id}, a row of MySQL, is answered ${known.status} ${known.text}`;
}

/**
 * Proves through the client's wire that a node serves: `GET /`, a global token accepted, a user's token known;
 * and that Redis knows it.
 * @throws if it does not; then nothing that a test finds would mean anything.
 */
export async function proveReady(lab: Lab, node: LabNode): Promise<void> {
  const why = (await tokenRefusal(node, lab)) ?? (await redisRefusal(node, lab));
  if (why !== undefined) throw new Error(`Failed to prove ${node.spec.id} ready: ${why}. Please read its log:\n${node.log()}`);
}

/** How often a node is started until it has Redis. */
const MAX_STARTS = 3;

/**
 * The same for one that has just started. A node that a busy machine keeps waiting gives Redis up after five seconds, for good: it is started again.
 * @throws if it does not serve then
 */
export async function proveStarted(lab: Lab, node: LabNode): Promise<void> {
  for (let starts = 1; starts < MAX_STARTS && (await redisRefusal(node, lab)) !== undefined; starts += 1) await node.restart();
  await proveReady(lab, node);
}
