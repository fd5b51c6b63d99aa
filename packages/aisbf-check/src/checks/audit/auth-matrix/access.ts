import type { Identity } from '../../../cluster-file/cluster.js';
import { type AccessRule, accessRule, type Caller, type EndpointClass } from '../../../contracts/access.js';
import type { CheckContext } from '../../../engine/check.js';
import { identityOf, userIdentities } from '../../../engine/nodes.js';
import { asIdentity, asNobody, emptyChatRequest, getRequest, tokenProbe, toNode } from '../../../engine/probes/http.js';
import type { Bearer, HttpRequest } from '../../../model/probe-request.js';

/** A caller in the access matrix: a declared identity, a client without a token (`nobody`), or one with a made-up token (`stranger`). */
export interface Client {
  readonly caller: Caller;
  readonly bearer: Bearer;
  readonly identity?: Identity;
}

const WITHOUT_TOKEN: Client = { caller: 'nobody', bearer: asNobody };
const WITH_WRONG_TOKEN: Client = { caller: 'stranger', bearer: { kind: 'wrong' } };

const PART_PREFIXES = { nobody: 'no-token', stranger: 'wrong-token' } as const;

const asClient = (identity: Identity): Client => ({ caller: identity.kind, bearer: asIdentity(identity.id), identity });

const clients = (ctx: CheckContext): readonly Client[] => [...ctx.cluster.identities.map(asClient), WITHOUT_TOKEN, WITH_WRONG_TOKEN];

export const accessPartName = ({ caller }: Client, endpoint: EndpointClass): string =>
  caller === 'nobody' || caller === 'stranger' ? `${PART_PREFIXES[caller]}-${endpoint}` : endpoint;

/**
 * `global` paths belong to no user. A user's path is `own` if that user calls it, `another` if another user calls it, and `user` for all
 * other callers.
 */
const ENDPOINT_CLASSES: readonly EndpointClass[] = [
  'global',
  'global-chat',
  'user',
  'user-chat',
  'own',
  'own-chat',
  'another',
  'another-chat',
  'own-mcp',
];

/** Returns the username for the endpoint's path: the caller's for the `own` classes, otherwise another user's, if the cluster file has one. */
function usernameFor(ctx: CheckContext, { identity }: Client, endpoint: EndpointClass): string | undefined {
  if (endpoint.startsWith('own')) return identity?.username;
  const names = userIdentities(ctx.cluster).flatMap(({ username }) => username ?? []);
  return names.find((name) => name.toLowerCase() !== identity?.username?.toLowerCase());
}

const isGlobal = (endpoint: EndpointClass): boolean => endpoint === 'global' || endpoint === 'global-chat';

/** One entry of the access matrix: a caller, a class of endpoints, and the response that the release's contract prescribes. */
export interface Access {
  readonly client: Client;
  readonly endpoint: EndpointClass;
  readonly rule: AccessRule;
  /** The username in the path. It is undefined for global endpoints. */
  readonly name: string | undefined;
}

function accessFor(ctx: CheckContext, client: Client, endpoint: EndpointClass): Access | undefined {
  const rule = accessRule(ctx.contract.access, client.caller, endpoint, client.identity?.scope);
  const name = isGlobal(endpoint) ? undefined : usernameFor(ctx, client, endpoint);
  if (rule === undefined) return undefined;
  const lacksUsername = !isGlobal(endpoint) && name === undefined;
  return lacksUsername ? undefined : { client, endpoint, rule, name };
}

function probeOf(ctx: CheckContext, node: string, { client, endpoint, name }: Access): HttpRequest {
  const to = toNode(node);
  const { bearer } = client;
  const { contract } = ctx;
  if (name === undefined) return endpoint === 'global' ? tokenProbe(ctx, to, bearer) : emptyChatRequest(to, bearer, contract.chatPath());
  if (endpoint === 'own-mcp') return getRequest(ctx, { to, bearer, path: contract.mcpPath(name) });
  if (endpoint.endsWith('-chat')) return emptyChatRequest(to, bearer, contract.chatPath(name));
  return getRequest(ctx, { to, bearer, path: contract.userProbe(name).path });
}

/** True for the probes that other checks wait for. They show whether a node knows a token, and whether the token's owner may chat. */
const isNeededFirst = ({ client, endpoint }: Access): boolean =>
  client.caller !== 'stranger' && (endpoint === 'global' || endpoint === 'own' || endpoint === 'own-chat');

/** Probes that should be rejected are sent last, because they may trigger brute-force protection. */
export function accessProbe(ctx: CheckContext, node: string, access: Access): HttpRequest {
  const probe = probeOf(ctx, node, access);
  const shouldBeAccepted = access.rule.refusal === undefined;
  return shouldBeAccepted || isNeededFirst(access) ? probe : { ...probe, afterChats: true };
}

/** An entry is left out if the contract has no rule for it, or if no declared user fits its path. */
export const accessMatrix = (ctx: CheckContext): readonly Access[] =>
  clients(ctx).flatMap((client) => ENDPOINT_CLASSES.flatMap((endpoint) => accessFor(ctx, client, endpoint) ?? []));

export function accessOf(ctx: CheckContext, identity: string | undefined, part: string | undefined): Access | undefined {
  const declaredIdentity = identity === undefined ? undefined : identityOf(ctx.cluster, identity);
  const candidates = declaredIdentity === undefined ? [WITHOUT_TOKEN, WITH_WRONG_TOKEN] : [asClient(declaredIdentity)];
  for (const client of candidates) {
    const endpoint = ENDPOINT_CLASSES.find((endpointClass) => accessPartName(client, endpointClass) === part);
    if (endpoint !== undefined) return accessFor(ctx, client, endpoint);
  }
  return undefined;
}
