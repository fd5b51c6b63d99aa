import { z } from 'zod';
import { isProtectedAddress } from '../../../cluster-file/no-proxy.js';
import { chatPath, userAccessProbe } from '../../../contracts/chat-target.js';
import { denialOf } from '../../../contracts/denials.js';
import { modelIdsOf } from '../../../contracts/listings.js';
import { classifyChatResponse } from '../../../contracts/meaning.js';
import { refusalOf } from '../../../contracts/refusals.js';
import type { Refusal } from '../../../model/refusal.js';
import type { UserAnswer } from '../answers.js';
import type { GetResult, HttpGet } from './http-get.js';
import type { TokenResult, UserListing } from './observations.js';
import { readEmptyRoutes } from './routes.js';

// Only `readUserListing` has a side effect: the node loads the user's configuration, and ignores later changes to it until a restart.

const REFUSAL_MESSAGES: Readonly<Partial<Record<Refusal, string>>> = {
  'unknown-token': 'the token is unknown',
  'user-token-on-global-path': "this is a user's token, not one of the nodes' configuration",
  'global-token-on-user-path': "this is a token of the nodes' configuration, not a user's",
  'another-users-path': 'this token belongs to another user (names are case-sensitive)',
  'scope-lacks-api': 'this token has the scope mcp, so it may not use the API',
  'authentication-off': 'authentication is disabled on this node',
};

function failureReason(result: GetResult): string {
  if (!result.ok) return result.why;
  const refusal = refusalOf(result.answer);
  const message = refusal === undefined ? undefined : REFUSAL_MESSAGES[refusal];
  return message ?? `HTTP ${result.answer.status}`;
}

export async function tryGlobalToken(get: HttpGet, nodeId: string, url: string): Promise<TokenResult> {
  // `ops` is the id of the global token in the temporary cluster that `init` builds.
  const bearer = { kind: 'identity', id: 'ops' } as const;
  const modelsResult = await get({ kind: 'node', id: nodeId }, '/v1/models', bearer);
  if (!modelsResult.ok || modelsResult.answer.status !== 200) {
    const belongsToUser = modelsResult.ok && refusalOf(modelsResult.answer) === 'user-token-on-global-path';
    return { url, accepted: false, why: failureReason(modelsResult), belongsToUser, models: [] };
  }
  const emptyRoutes = await readEmptyRoutes(async (path) => {
    const result = await get({ kind: 'node', id: nodeId }, path, bearer);
    return result.ok ? result.answer.json : undefined;
  });
  return { url, accepted: true, models: modelIdsOf(modelsResult.answer.json), emptyRoutes };
}

export const isUserToken = (results: readonly TokenResult[]): boolean =>
  results.some(({ belongsToUser }) => belongsToUser) && !results.some(({ accepted }) => accepted);

export async function tryUserToken(get: HttpGet, nodeId: string, url: string, { username }: UserAnswer): Promise<TokenResult> {
  const { path, accepted } = userAccessProbe(username);
  const result = await get({ kind: 'node', id: nodeId }, path, { kind: 'identity', id: username });
  const isAccepted = result.ok && result.answer.status === accepted && refusalOf(result.answer) === undefined;
  return isAccepted ? { url, accepted: true, models: [] } : { url, accepted: false, why: failureReason(result), models: [] };
}

/** No node has this rotation, so the chat reaches no provider. */
const CHAT_WITHOUT_ROUTE = { model: 'rotation/aisbf-check-no-such-rotation', messages: [{ role: 'user', content: 'role' }] };

/** A node tells only an admin that a global rotation does not exist. It reads none of the user's configuration for that. */
export async function readRole(get: HttpGet, nodeId: string, { username }: UserAnswer): Promise<UserListing['role']> {
  const result = await get({ kind: 'node', id: nodeId }, chatPath(username), { kind: 'identity', id: username }, CHAT_WITHOUT_ROUTE);
  if (!result.ok) return undefined;
  if (denialOf(result.answer) === 'role-lacks-admin') return 'user';
  return classifyChatResponse(result.answer).code === 'route-unknown' ? 'admin' : undefined;
}

const membersSchema = z.array(z.unknown()).optional().catch(undefined);
const entriesSchema = z.record(
  z.string(),
  z.looseObject({ source: z.string().optional().catch(undefined), providers: membersSchema, available_models: membersSchema }),
);
const LISTINGS = [
  { listing: 'providers', kind: 'provider' },
  { listing: 'rotations', kind: 'rotation' },
  { listing: 'autoselects', kind: 'autoselect' },
] as const;
/** An administrator's providers and rotations come with the API keys of the global ones. */
const LISTINGS_WITHOUT_KEYS = [
  { listing: 'models', kind: 'rotation' },
  { listing: 'autoselects', kind: 'autoselect' },
] as const;

const listingPath = (username: string, listing: string): string => chatPath(username).replace(/chat\/completions$/, listing);

/** A user's models name the rotations without their members, and so without the members' keys. */
const modelsSchema = z
  .looseObject({ data: z.array(z.looseObject({ id: z.string(), source: z.string().optional().catch(undefined) })) })
  .transform(({ data }) => data.filter(({ id }) => id.startsWith('rotation/')))
  .transform((rotations) => Object.fromEntries(rotations.map(({ id, source }) => [id.slice('rotation/'.length), { source }])));

function entriesIn(json: unknown, listing: string): z.infer<typeof entriesSchema> | undefined {
  if (listing === 'models') return modelsSchema.safeParse(json).data;
  return z.looseObject({ [listing]: entriesSchema }).safeParse(json).data?.[listing];
}

/** Reads a user's routes from one node, and infers the role: only admins see global routes (measured in docs/internals/aisbf 1.4). */
export async function readUserListing(get: HttpGet, nodeId: string, url: string, user: UserAnswer): Promise<UserListing> {
  const { username } = user;
  const isProtected = isProtectedAddress(url);
  const knownRole = isProtected ? undefined : await readRole(get, nodeId, user);
  const mayListAll = isProtected || knownRole === 'user';
  const routes: string[] = [];
  const emptyRoutes: string[] = [];
  let seesGlobalRoutes = false;
  for (const { listing, kind } of mayListAll ? LISTINGS : LISTINGS_WITHOUT_KEYS) {
    const result = await get({ kind: 'node', id: nodeId }, listingPath(username, listing), { kind: 'identity', id: username });
    const entries = result.ok ? entriesIn(result.answer.json, listing) : undefined;
    if (entries === undefined) return { problem: `the node did not list the ${listing} (${failureReason(result)})`, routes };
    for (const [name, entry] of Object.entries(entries)) {
      const isGlobal = entry.source === 'global';
      const model = isGlobal ? `${kind}/${name}` : `user-${kind}/${name}`;
      if (isGlobal) seesGlobalRoutes = true;
      else routes.push(model);
      const members = entry.providers ?? entry.available_models;
      if (members?.length === 0) emptyRoutes.push(model);
    }
  }
  return { routes, emptyRoutes, role: knownRole ?? (seesGlobalRoutes ? 'admin' : 'user'), ...(!mayListAll && { lacksProviders: true }) };
}
