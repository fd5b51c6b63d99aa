import { z } from 'zod';
import { omitUndefined } from '../model/omit-undefined.js';
import type { Refusal } from '../model/refusal.js';
import { refusalOf } from './refusals.js';
import type { ResponseView } from './response-view.js';
import { errorDetailSchema, healthSchema, validationErrorSchema, versionSchema } from './schemas.js';

/** The kind of caller, by the token that it sends. */
export type Caller =
  /* No token. */
  | 'nobody'
  /* A token that the node does not know. */
  | 'stranger'
  /* A token from the node's configuration. */
  | 'global'
  /* The token of a user. */
  | 'user';

/** A group of endpoints with the same access rules. `-chat` marks the chat endpoint, and `-mcp` the Model Context Protocol endpoint. */
export type EndpointClass =
  /* Paths that belong to no user. */
  | 'global'
  | 'global-chat'
  /* A user's paths, when the caller is not a user. */
  | 'user'
  | 'user-chat'
  /* A user's paths, when that user is the caller. */
  | 'own'
  | 'own-chat'
  | 'own-mcp'
  /* A user's paths, when a different user is the caller. */
  | 'another'
  | 'another-chat';

/** The response that one kind of caller gets from one class of endpoints. A rule without `refusal` grants access. */
export interface AccessRule {
  readonly caller: Caller;
  readonly endpoint: EndpointClass;
  /** Limits the rule to user tokens with this scope, that is, tokens that are valid only for the API or only for MCP. */
  readonly scope?: 'api' | 'mcp';
  readonly status: number;
  readonly refusal?: Refusal;
  /** Where the rule was measured: section numbers of the notes in `docs/internals/aisbf`, then rows of `fixtures/recordings`. */
  readonly citation: string;
}

type ExpectedResponse = Pick<AccessRule, 'status' | 'refusal'>;

const granted = (status: number): ExpectedResponse => ({ status });
const refused = (status: number, refusal: Refusal): ExpectedResponse => ({ status, refusal });

const rules = (
  caller: Caller,
  expected: ExpectedResponse,
  citation: string,
  endpoints: readonly EndpointClass[],
  scope?: AccessRule['scope'],
): readonly AccessRule[] =>
  endpoints.map((endpoint) => ({
    caller,
    endpoint,
    ...omitUndefined({ scope }),
    ...expected,
    citation: `docs/internals/aisbf ${citation}`,
  }));

/**
 * The access rules of released AISBF nodes. Chats are tested with an empty body, so an authorised caller gets a validation error (422)
 * before anything runs. That costs nothing and reaches no provider. Likewise, a user's path is tested with a listing that does not exist,
 * so an authorised user gets 400.
 */
export const releasedAccess: readonly AccessRule[] = [
  ...rules('nobody', refused(401, 'missing-authorization'), '1.2; auth/health-no-token, chat-no-token, user-path-no-token', [
    'global',
    'global-chat',
    'user',
    'user-chat',
  ]),
  ...rules('stranger', refused(403, 'unknown-token'), '1.6; auth/health-wrong-token, chat-wrong-token, user-path-wrong-token', [
    'global',
    'global-chat',
    'user',
    'user-chat',
  ]),
  ...rules('global', granted(200), '1.3; auth/health-global, version', ['global']),
  ...rules('global', granted(422), '1.6 (validation); chat-validation/empty-object', ['global-chat']),
  ...rules('global', refused(403, 'global-token-on-user-path'), '1.6; auth/user-path-global, user-chat-global-token', [
    'user',
    'user-chat',
  ]),
  ...rules('user', refused(403, 'user-token-on-global-path'), '1.3; auth/health-user, version-user, chat-user-token', [
    'global',
    'global-chat',
  ]),
  ...rules('user', refused(403, 'another-users-path'), '1.6; auth/user-path-of-another, user-chat-of-another', ['another', 'another-chat']),
  ...rules('user', granted(400), '1.4; auth/user-path-own, user-path-scope-api', ['own']),
  ...rules('user', granted(422), '1.6 (validation); chat-validation/user-path-no-messages', ['own-chat']),
  ...rules(
    'user',
    refused(403, 'scope-lacks-api'),
    '2 (scopes); auth/user-path-scope-mcp, user-chat-scope-mcp',
    ['own', 'own-chat'],
    'mcp',
  ),
  ...rules('user', refused(403, 'scope-lacks-mcp'), '2 (scopes); auth/mcp-user-tools-scope-api', ['own-mcp'], 'api'),
];

/** A rule for the token's scope wins over the general one. */
export function accessRule(
  accessRules: readonly AccessRule[],
  caller: Caller,
  endpoint: EndpointClass,
  scope?: 'api' | 'mcp' | 'both',
): AccessRule | undefined {
  const matching = accessRules.filter((rule) => rule.caller === caller && rule.endpoint === endpoint);
  return matching.find((rule) => rule.scope !== undefined && rule.scope === scope) ?? matching.find((rule) => rule.scope === undefined);
}

/** Whether only an authorised caller gets this response: it has the expected status, and a body in the format of a node. */
function isAuthorisedResponse(response: ResponseView, status: number, endpoint: EndpointClass): boolean {
  if (response.status !== status || refusalOf(response) !== undefined) return false;
  if (status === 422) return validationErrorSchema.safeParse(response.json).success;
  if (status === 400) return errorDetailSchema.safeParse(response.json).success;
  if (endpoint === 'global') return z.union([healthSchema, versionSchema]).safeParse(response.json).success;
  return typeof response.json === 'object' && response.json !== null && Object.keys(response.json).length > 0;
}

export function meetsAccess(rule: AccessRule, response: ResponseView): boolean {
  if (rule.refusal === undefined) return isAuthorisedResponse(response, rule.status, rule.endpoint);
  return response.status === rule.status && refusalOf(response) === rule.refusal;
}

const AUTHORISED_STATUS: Readonly<Record<EndpointClass, number>> = {
  global: 200,
  'global-chat': 422,
  user: 400,
  'user-chat': 422,
  own: 400,
  'own-chat': 422,
  another: 400,
  'another-chat': 422,
  'own-mcp': 200,
};

export const showsAccessGranted = (endpoint: EndpointClass, response: ResponseView): boolean =>
  isAuthorisedResponse(response, AUTHORISED_STATUS[endpoint], endpoint);
