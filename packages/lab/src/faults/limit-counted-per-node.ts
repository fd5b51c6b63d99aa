import { randomBytes } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { NodeSetup } from '../files/node-files.js';
import type { Lab } from '../lab.js';
import { send } from '../send.js';
import { defineFault } from './define-fault.js';
import { expectedFinding, suspect } from './expect.js';
import { readNodeFile } from './observe/files.js';

const KEY = 'limit-counted-per-node';
/** The rate limit. It is high enough that no other client of the lab reaches it. */
const REQUESTS_PER_MINUTE = 300;
const BATCH_SIZE = 20;
const DECLARED_USER = 'limited';
const PROOF_USER = 'limited-witness';

/** The tokens of 2 users that exist only for this fault. The cluster file declares `limited`, and the proof uses `witness`. */
interface Tokens {
  readonly limited: string;
  readonly witness: string;
}

const usersTable = (lab: Lab): string => `${lab.spec.environments.production.schema}.users`;
const tokensTable = (lab: Lab): string => `${lab.spec.environments.production.schema}.user_api_tokens`;

async function addUser(lab: Lab, username: string): Promise<string> {
  const token = randomBytes(24).toString('base64url');
  await lab.mysql.root(
    `INSERT INTO ${usersTable(lab)} (username, password_hash, role, created_by, email_verified, display_name, tier_id)
      VALUES (?, SHA2(?, 256), 'user', 'seed', 1, ?, NULL)`,
    [username, token, username],
  );
  await lab.mysql.root(
    `INSERT INTO ${tokensTable(lab)} (user_id, token, description, scope) SELECT id, ?, 'seed', 'both' FROM ${usersTable(lab)} WHERE username = ?`,
    [token, username],
  );
  return token;
}

function withRateLimit(setup: NodeSetup): NodeSetup {
  const apiLimit = { requests_per_minute: REQUESTS_PER_MINUTE, requests_per_hour: 100 * REQUESTS_PER_MINUTE };
  const limits = { enabled: true, api: apiLimit, general: { ...apiLimit, requests_per_minute: 10 * REQUESTS_PER_MINUTE } };
  return { ...setup, aisbf: { ...setup.aisbf, client_rate_limiting: limits } };
}

/**
 * Fault: the cluster file declares a rate limit for the whole cluster, but each node counts requests in its own memory. The lab enables
 * the limit on every node and declares it. The proof exhausts the limit on one node and shows that a second node still serves the same
 * user.
 */
export const limitCountedPerNode = defineFault<Tokens>({
  id: KEY,
  title: 'a client rate limit that is meant for the whole cluster is counted per node',
  released: false,
  at: 'none',
  nodes: (spec) => spec.nodes.map(({ id }) => id),
  setup: withRateLimit,
  async starting({ lab }) {
    const tokens = { limited: await addUser(lab, DECLARED_USER), witness: await addUser(lab, PROOF_USER) };
    const file = join(lab.internals.warden.dir, `${KEY}.token`);
    await writeFile(file, tokens.limited);
    const identity = { id: DECLARED_USER, kind: 'user' as const, username: DECLARED_USER, token: { file } };
    const rateLimit = { requests: REQUESTS_PER_MINUTE, windowSeconds: 60, counted: 'cluster' as const, identity };
    lab.internals.cluster.put(`${KEY}/declared`, (document) => ({ ...document, rateLimit }));
    return tokens;
  },
  async undo({ lab }) {
    lab.internals.cluster.drop(`${KEY}/declared`);
    const addedUserIds = `SELECT id FROM ${usersTable(lab)} WHERE username IN (?, ?)`;
    await lab.mysql.root(`DELETE FROM ${tokensTable(lab)} WHERE user_id IN (${addedUserIds})`, [DECLARED_USER, PROOF_USER]);
    await lab.mysql.root(`DELETE FROM ${usersTable(lab)} WHERE username IN (?, ?)`, [DECLARED_USER, PROOF_USER]);
  },
  async prove({ lab }, tokens) {
    const files = await Promise.all(lab.nodes.map((node) => readNodeFile(node, 'aisbf.json')));
    const limitingNodes = files.filter((file) => file.includes(`"requests_per_minute": ${REQUESTS_PER_MINUTE}`)).length;
    const [first, second] = lab.nodes;
    if (tokens === undefined || first === undefined || second === undefined)
      return { inForce: false, seen: `${limitingNodes} nodes limit their clients to ${REQUESTS_PER_MINUTE} a minute` };
    const path = `/api/u/${PROOF_USER}/providers`;
    let sent = 0;
    let isRejected = false;
    // Requests are sent in batches, because a busy machine could not reach the limit within 1 minute one at a time.
    while (!isRejected && sent < 2 * REQUESTS_PER_MINUTE) {
      const replies = await Promise.all(Array.from({ length: BATCH_SIZE }, () => send(`${first.url}${path}`, { token: tokens.witness })));
      isRejected = replies.some(({ status }) => status === 429);
      sent += BATCH_SIZE;
    }
    const secondNodeStatus = (await send(`${second.url}${path}`, { token: tokens.witness })).status;
    return {
      inForce: limitingNodes === lab.nodes.length && isRejected && secondNodeStatus !== 429,
      seen: `${limitingNodes} nodes limit their clients to ${REQUESTS_PER_MINUTE} a minute; the first ${isRejected ? 'rejected' : 'did not reject'} a client within ${sent} requests, the second then returned ${secondNodeStatus}`,
    };
  },
  expect: () => expectedFinding(null, 'node', 'infrastructure', suspect.setting('client_rate_limiting')),
});
