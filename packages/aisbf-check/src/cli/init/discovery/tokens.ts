import { z } from 'zod';
import { chatPath, userProbe } from '../../../contracts/chat-target.js';
import { modelIdsOf } from '../../../contracts/listings.js';
import { refusalOf } from '../../../contracts/refusals.js';
import type { Refusal } from '../../../model/refusal.js';
import type { UserAnswer } from '../answers.js';
import type { Get, Got } from './http-get.js';
import type { TokenSight, UserSight } from './observations.js';
import { readEmptyRoutes } from './routes.js';

const WORDS: Readonly<Partial<Record<Refusal, string>>> = {
  'unknown-token': 'the token is unknown',
  'user-token-on-global-path': "this is a user's token, not one of the nodes' configuration",
  'global-token-on-user-path': "this is a token of the nodes' configuration, not a user's",
  'another-users-path': 'this token belongs to another user (names are case-sensitive)',
  'scope-lacks-api': 'this token has the scope mcp: it may not use the API',
  'authentication-off': 'authentication is disabled on this node',
};

function whyNot(got: Got): string {
  if (!got.ok) return got.why;
  const refusal = refusalOf(got.answer);
  return (refusal === undefined ? undefined : WORDS[refusal]) ?? `HTTP ${got.answer.status}`;
}

/** What a node lists to a global token: reading it freezes nobody's configuration. */
export async function lookAtToken(get: Get, id: string, url: string): Promise<TokenSight> {
  const bearer = { kind: 'identity', id: 'ops' } as const;
  const listed = await get({ kind: 'node', id }, '/v1/models', bearer);
  if (!listed.ok || listed.answer.status !== 200) return { url, accepted: false, why: whyNot(listed), models: [] };
  const emptyRoutes = await readEmptyRoutes(async (path) => {
    const got = await get({ kind: 'node', id }, path, bearer);
    return got.ok ? got.answer.json : undefined;
  });
  return { url, accepted: true, models: modelIdsOf(listed.answer.json), emptyRoutes };
}

/** Whether a node lets a user in, by a path that names no listing: nothing is read, nothing frozen. */
export async function lookAtUserToken(get: Get, id: string, url: string, { username }: UserAnswer): Promise<TokenSight> {
  const { path, accepted } = userProbe(username);
  const got = await get({ kind: 'node', id }, path, { kind: 'identity', id: username });
  const isIn = got.ok && got.answer.status === accepted && refusalOf(got.answer) === undefined;
  return isIn ? { url, accepted: true, models: [] } : { url, accepted: false, why: whyNot(got), models: [] };
}

const members = z.array(z.unknown()).optional().catch(undefined);
const entries = z.record(
  z.string(),
  z.looseObject({ source: z.string().optional().catch(undefined), providers: members, available_models: members }),
);
const KINDS = [
  ['providers', 'provider'],
  ['rotations', 'rotation'],
  ['autoselects', 'autoselect'],
] as const;

/** Below the path of a user's chats. */
const listingPath = (username: string, listing: string): string => chatPath(username).replace(/chat\/completions$/, listing);

/** What a user has, of one node, and whether the node shows that user what is global too: only to the role admin (docs/internals/aisbf 1.4). */
export async function lookAtListings(get: Get, id: string, { username }: UserAnswer): Promise<UserSight> {
  const routes: string[] = [];
  const emptyRoutes: string[] = [];
  let seesGlobal = false;
  for (const [listing, kind] of KINDS) {
    const got = await get({ kind: 'node', id }, listingPath(username, listing), { kind: 'identity', id: username });
    const listed = got.ok ? z.looseObject({ [listing]: entries }).safeParse(got.answer.json).data?.[listing] : undefined;
    const read = entries.safeParse(listed);
    if (!read.success) return { problem: `${listing}: ${whyNot(got)}`, routes };
    for (const [name, entry] of Object.entries(read.data)) {
      const model = `${entry.source === 'global' ? '' : 'user-'}${kind}:${name}`;
      if (entry.source === 'global') seesGlobal = true;
      else routes.push(model);
      if ((entry.providers ?? entry.available_models)?.length === 0) emptyRoutes.push(model);
    }
  }
  return { routes, emptyRoutes, role: seesGlobal ? 'admin' : 'user' };
}
