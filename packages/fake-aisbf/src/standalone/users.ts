import type { Sql } from '../node/database.js';
import { personalProviderConfig } from './default-files.js';
import type { ClientOptions } from './fake-aisbf.js';

interface User {
  readonly name: string;
  readonly token: string;
  readonly role: 'user' | 'admin';
  /** The id of the user's own provider. */
  readonly provider?: string;
}

/** The tokens are constant, so that a client can be configured once. They are valid only for this node. */
export const GLOBAL_TOKEN = 'global-token';
const ADMIN_TOKEN = 'admin-token';
export const ALICE = { name: 'alice', token: 'alice-token', role: 'user', provider: 'personal' } as const;

function usersWith(adminName: string | undefined): readonly User[] {
  if (adminName === undefined) return [ALICE];
  if (typeof adminName !== 'string' || !/^[\w.@+-]+$/.test(adminName))
    throw new Error('Failed to add the user: the option user is not a name for a path. Please write it like helpbot in /api/u/helpbot.');
  return adminName === ALICE.name ? [{ ...ALICE, role: 'admin' }] : [ALICE, { name: adminName, token: ADMIN_TOKEN, role: 'admin' }];
}

/** The users get no tier, because real AISBF returns 500 for most requests of a user with one. */
export async function addUsers(sql: Sql, adminName: string | undefined): Promise<void> {
  for (const [index, { name, token, role, provider }] of usersWith(adminName).entries()) {
    const id = index + 1;
    await sql.query("INSERT INTO users (id, username, role, password_hash, tier_id) VALUES (?, ?, ?, '', NULL)", [id, name, role]);
    await sql.query("INSERT INTO user_api_tokens (user_id, token, scope) VALUES (?, ?, 'both')", [id, token]);
    if (provider === undefined) continue;
    const config = JSON.stringify(personalProviderConfig(provider));
    await sql.query('INSERT INTO user_providers (user_id, provider_id, config) VALUES (?, ?, ?)', [id, provider, config]);
  }
}

export function clientOptionsAt(url: string, username: string | undefined, adminName: string | undefined): ClientOptions {
  if (username === undefined) return { baseURL: `${url}/api/v1`, apiKey: GLOBAL_TOKEN };
  const users = usersWith(adminName);
  const user = users.find(({ name }) => name === username);
  if (user !== undefined) return { baseURL: `${url}/api/u/${user.name}`, apiKey: user.token };
  const names = users.map(({ name }) => name).join(' and ');
  throw new Error(
    `Failed to find the user ${username}: the node has only ${names}. Please start it with the option user, or name no user for the global token.`,
  );
}
