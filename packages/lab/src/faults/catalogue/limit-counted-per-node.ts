import { randomBytes } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import {
  allNodes,
  defineFault,
  expectedFinding,
  type Lab,
  labTempDir,
  type NodeSetup,
  need,
  needs,
  readNodeFile,
  send,
  suspect,
} from '../toolkit.js';

const FAULT_ID = 'limit-counted-per-node';
const EDIT_KEY = `${FAULT_ID}/declared`;
/** The rate limit. It is high enough that no other client of the lab reaches it. */
const REQUESTS_PER_MINUTE = 300;
const BATCH_SIZE = 20;
/** The user whom the cluster file names for testing the limit. */
const DECLARED_USER = 'limited';
/** The user whose limit the proof exhausts, so that the declared user's allowance stays untouched. */
const PROOF_USER = 'limited-proof';

interface Tokens {
  readonly declaredUser: string;
  readonly proofUser: string;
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

/** The other limits are set so high that they never apply first. */
function withRateLimit(config: NodeSetup): NodeSetup {
  const apiLimit = { requests_per_minute: REQUESTS_PER_MINUTE, requests_per_hour: 100 * REQUESTS_PER_MINUTE };
  const limits = { enabled: true, api: apiLimit, general: { ...apiLimit, requests_per_minute: 10 * REQUESTS_PER_MINUTE } };
  return { ...config, aisbf: { ...config.aisbf, client_rate_limiting: limits } };
}

const freeUsernames = need(({ identities }) => !identities.some(({ username }) => username === DECLARED_USER || username === PROOF_USER), {
  why: `it adds the users ${DECLARED_USER} and ${PROOF_USER}, and the lab has a user of such a name`,
  advice: 'leave that user out of the lab',
});

/** The cluster file declares a rate limit for the whole cluster, but each node counts requests in its own memory. */
export const limitCountedPerNode = defineFault<Tokens>({
  id: FAULT_ID,
  title: 'a client rate limit that is meant for the whole cluster is counted per node',
  worksOnRealNodes: false,
  targetKind: 'none',
  requires: [needs.nodes(2), needs.tokenLookups, freeUsernames],
  nodesToRestart: allNodes,
  editNodeConfig: withRateLimit,
  async injectBeforeNodesStart({ lab }) {
    const tokens = { declaredUser: await addUser(lab, DECLARED_USER), proofUser: await addUser(lab, PROOF_USER) };
    const file = join(labTempDir(lab), `${FAULT_ID}.token`);
    await writeFile(file, tokens.declaredUser);
    const identity = { id: DECLARED_USER, kind: 'user' as const, username: DECLARED_USER, token: { file } };
    const rateLimit = { requests: REQUESTS_PER_MINUTE, windowSeconds: 60, counted: 'cluster' as const, identity };
    lab.internals.cluster.put(EDIT_KEY, (clusterFile) => ({ ...clusterFile, rateLimit }));
    return tokens;
  },
  async revert({ lab }) {
    lab.internals.cluster.drop(EDIT_KEY);
    const addedUserIds = `SELECT id FROM ${usersTable(lab)} WHERE username IN (?, ?)`;
    await lab.mysql.root(`DELETE FROM ${tokensTable(lab)} WHERE user_id IN (${addedUserIds})`, [DECLARED_USER, PROOF_USER]);
    await lab.mysql.root(`DELETE FROM ${usersTable(lab)} WHERE username IN (?, ?)`, [DECLARED_USER, PROOF_USER]);
  },
  async proveActive({ lab }, tokens) {
    const files = await Promise.all(lab.nodes.map((node) => readNodeFile(node, 'aisbf.json')));
    const limitingNodes = files.filter((file) => file.includes(`"requests_per_minute": ${REQUESTS_PER_MINUTE}`)).length;
    const [firstNode, secondNode] = lab.nodes;
    if (tokens === undefined || firstNode === undefined || secondNode === undefined)
      return { isActive: false, observed: `${limitingNodes} nodes limit their clients to ${REQUESTS_PER_MINUTE} a minute` };
    const path = `/api/u/${PROOF_USER}/providers`;
    let sent = 0;
    let isRejected = false;
    // The requests are sent in batches. Sent one by one on a busy machine, they would not reach the limit within 1 minute.
    while (!isRejected && sent < 2 * REQUESTS_PER_MINUTE) {
      const replies = await Promise.all(
        Array.from({ length: BATCH_SIZE }, () => send(`${firstNode.url}${path}`, { token: tokens.proofUser })),
      );
      isRejected = replies.some(({ status }) => status === 429);
      sent += BATCH_SIZE;
    }
    const secondNodeStatus = (await send(`${secondNode.url}${path}`, { token: tokens.proofUser })).status;
    const isCountedPerNode = isRejected && secondNodeStatus !== 429;
    return {
      isActive: limitingNodes === lab.nodes.length && isCountedPerNode,
      observed: `${limitingNodes} nodes limit their clients to ${REQUESTS_PER_MINUTE} a minute; the first ${isRejected ? 'rejected' : 'did not reject'} a client within ${sent} requests, the second then returned ${secondNodeStatus}`,
    };
  },
  expectedDiagnosis: () =>
    expectedFinding({ faultyLayer: 'node', fixCategory: 'infrastructure', suspects: [suspect.setting('client_rate_limiting')] }),
});
