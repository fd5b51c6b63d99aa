import { z } from 'zod';
import { chatPath, userProbe } from '../../../contracts/chat-target.js';
import { modelIdsOf } from '../../../contracts/listings.js';
import { refusalOf } from '../../../contracts/refusals.js';
import type { Refusal } from '../../../model/refusal.js';
import type { UserAnswer } from '../answers.js';
import type { GetResult, HttpGet } from './http-get.js';
import type { TokenResult, UserListing } from './observations.js';
import { readEmptyRoutes } from './routes.js';

const REFUSAL_MESSAGES: Readonly<Partial<Record<Refusal, string>>> = {
  'unknown-token': 'the token is unknown',
  'user-token-on-global-path': "this is a user's token, not one of the nodes' configuration",
  'global-token-on-user-path': "this is a token of the nodes' configuration, not a user's",
  'another-users-path': 'this token belongs to another user (names are case-sensitive)',
  'scope-lacks-api': 'this token has the scope mcp: it may not use the API',
  'authentication-off': 'authentication is disabled on this node',
};

function failureReason(result: GetResult): string {
  if (!result.ok) return result.why;
  const refusal = refusalOf(result.answer);
  return (refusal === undefined ? undefined : REFUSAL_MESSAGES[refusal]) ?? `HTTP ${result.answer.status}`;
}

/** Tries a global token on a node for `init`, and reads the models that it lists. This freezes no user's configuration. */
export async function tryGlobalToken(get: HttpGet, id: string, url: string): Promise<TokenResult> {
  const bearer = { kind: 'identity', id: 'ops' } as const;
  const listed = await get({ kind: 'node', id }, '/v1/models', bearer);
  if (!listed.ok || listed.answer.status !== 200) return { url, accepted: false, why: failureReason(listed), models: [] };
  const emptyRoutes = await readEmptyRoutes(async (path) => {
    const result = await get({ kind: 'node', id }, path, bearer);
    return result.ok ? result.answer.json : undefined;
  });
  return { url, accepted: true, models: modelIdsOf(listed.answer.json), emptyRoutes };
}

/** Tries a user's token on a node. The request does not read the user's configuration, so the node does not freeze it. */
export async function tryUserToken(get: HttpGet, id: string, url: string, { username }: UserAnswer): Promise<TokenResult> {
  const { path, accepted: acceptedStatus } = userProbe(username);
  const result = await get({ kind: 'node', id }, path, { kind: 'identity', id: username });
  const isAccepted = result.ok && result.answer.status === acceptedStatus && refusalOf(result.answer) === undefined;
  return isAccepted ? { url, accepted: true, models: [] } : { url, accepted: false, why: failureReason(result), models: [] };
}

const membersSchema = z.array(z.unknown()).optional().catch(undefined);
const entriesSchema = z.record(
  z.string(),
  z.looseObject({ source: z.string().optional().catch(undefined), providers: membersSchema, available_models: membersSchema }),
);
const LISTINGS = [
  ['providers', 'provider'],
  ['rotations', 'rotation'],
  ['autoselects', 'autoselect'],
] as const;

/** A user's listings share their path prefix with the user's chat endpoint. */
const listingPath = (username: string, listing: string): string => chatPath(username).replace(/chat\/completions$/, listing);

/** Reads a user's routes from one node. It also infers the role, because only admins see global routes (docs/internals/aisbf 1.4). */
export async function readUserListing(get: HttpGet, id: string, { username }: UserAnswer): Promise<UserListing> {
  const routes: string[] = [];
  const emptyRoutes: string[] = [];
  let seesGlobal = false;
  for (const [listing, kind] of LISTINGS) {
    const result = await get({ kind: 'node', id }, listingPath(username, listing), { kind: 'identity', id: username });
    const listed = result.ok ? z.looseObject({ [listing]: entriesSchema }).safeParse(result.answer.json).data?.[listing] : undefined;
    const parsed = entriesSchema.safeParse(listed);
    if (!parsed.success) return { problem: `${listing}: ${failureReason(result)}`, routes };
    for (const [name, entry] of Object.entries(parsed.data)) {
      const model = `${entry.source === 'global' ? '' : 'user-'}${kind}:${name}`;
      if (entry.source === 'global') seesGlobal = true;
      else routes.push(model);
      if ((entry.providers ?? entry.available_models)?.length === 0) emptyRoutes.push(model);
    }
  }
  return { routes, emptyRoutes, role: seesGlobal ? 'admin' : 'user' };
}
