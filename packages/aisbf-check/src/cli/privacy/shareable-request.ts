import { isPlainObject, omit, pick } from 'es-toolkit';
import { optionalPartsOf } from '../../contracts/release-limits.js';
import { cacheMarker, MARKER_IN_JSON } from '../../model/cache-marker.js';
import { destinationName } from '../../model/key.js';
import type { HttpRequest, ProbeRequest } from '../../model/probe-request.js';
import { redactedAs } from '../../model/redacted.js';
import type { Json } from '../../model/test-result.js';
import { isPublicSegment, type PublicFacts } from './public-facts.js';

/** No command is suggested for a request that holds such a marker. */
export const REMOVED_PART = redactedAs('text');

/** The diagnosis asks whether a chat has these parameters of the OpenAI API. Their values are left out. */
const PARAMETERS = [
  ...['temperature', 'top_p', 'n', 'stop', 'seed', 'response_format', 'logit_bias', 'logprobs', 'top_logprobs', 'max_completion_tokens'],
  ...['tool_choice', 'parallel_tool_calls', 'functions', 'function_call'],
];

export function shareablePath(path: string, facts: PublicFacts): string {
  const [withoutQuery = ''] = path.split(/[?#]/, 1);
  const segments = withoutQuery.split('/').map((segment) => (isPublicSegment(segment, facts) ? segment : REMOVED_PART));
  return `${segments.join('/')}${withoutQuery === path ? '' : `?${REMOVED_PART}`}`;
}

/** Returns the outline of a chat: its route, its limit, and which parts it has. Equal chats stay equal. */
export function shareableChat(body: unknown, facts: PublicFacts): Readonly<Record<string, Json>> {
  const fields = isPlainObject(body) ? body : {};
  const { model, stream, max_tokens: limit } = fields;
  const parts = optionalPartsOf(fields);
  const sent = JSON.stringify(omit(fields, ['model', 'stream']));
  const unmarked = sent.replace(MARKER_IN_JSON, '');
  // A chat keeps a cache marker, so that chats which differ only in theirs can still be compared.
  const text = `${redactedAs(`text${facts.numberOf(unmarked)}`)}${unmarked === sent ? '' : cacheMarker(facts.numberOf(sent))}`;
  const content = parts.includes('images') ? [{ type: 'text', text }, { type: 'image_url' }] : text;
  const isRoute = typeof model === 'string' && (facts.isName(model) || model.split(/[/:]/).every(facts.isName));
  return {
    ...Object.fromEntries(PARAMETERS.filter((name) => name in fields).map((name) => [name, REMOVED_PART])),
    ...(isRoute && { model }),
    ...(typeof stream === 'boolean' && { stream }),
    ...(typeof limit === 'number' && { max_tokens: limit }),
    ...(parts.includes('tools') && { tools: [REMOVED_PART] }),
    messages: [{ role: 'user', content }],
  };
}

function shareableHttpRequest(request: HttpRequest, facts: PublicFacts): HttpRequest {
  const { key, method, to, chat, body, form, rawBody, headers } = request;
  const path = shareablePath(request.path, facts);
  const hasContent = [body, form, rawBody, headers].some((part) => part !== undefined);
  return {
    ...pick(request, [
      'kind',
      'effect',
      'factors',
      'to',
      'bearer',
      'method',
      'isOptional',
      'jar',
      'fresh',
      'pauseMs',
      'health',
      'afterChats',
    ]),
    // A key holds the path.
    key: path === request.path ? key : `${method} ${path} of ${destinationName(to)} #${facts.numberOf(key)}`,
    path,
    ...(hasContent && { body: chat === undefined ? REMOVED_PART : shareableChat(body, facts) }),
    ...(chat && { chat: { ...chat, ...(chat.again && { again: { key: chat.again.key, body: shareableChat(chat.again.body, facts) } }) } }),
  };
}

/** Builds a request from the shareable fields of a user's request. */
export function shareableRequest(request: ProbeRequest, facts: PublicFacts): ProbeRequest {
  const step = request.step && { step: pick(request.step, ['isFollowUp', 'mayFailProvider', 'isTimed', 'lateAfterMs', 'timeoutMs']) };
  if (request.kind === 'http') return { ...shareableHttpRequest(request, facts), ...step };
  const common = { effect: request.effect, factors: request.factors, key: `${request.kind} #${facts.numberOf(request.key)}`, ...step };
  if (request.kind === 'sql') return { ...common, kind: 'sql', account: request.account, sql: REMOVED_PART, params: [] };
  const isTtl = request.kind === 'redis' && request.op.name === 'ttl';
  return { ...common, kind: 'redis', op: isTtl ? { name: 'ttl', key: REMOVED_PART } : { name: 'scan', pattern: REMOVED_PART } };
}
