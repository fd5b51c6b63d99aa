import { isPlainObject, omit } from 'es-toolkit';
import { optionalPartsOf } from '../contracts/release-limits.js';
import { isReleasedWord } from '../contracts/released-paths.js';
import { cacheMarker, withoutMarkers } from '../model/cache-marker.js';
import { destinationName } from '../model/key.js';
import type { ChatHarm, HttpRequest, ProbeRequest, RedisRequest } from '../model/probe-request.js';
import { redactedAs } from '../model/redacted.js';
import type { StepOptions } from '../model/step-options.js';
import type { Json } from '../model/test-result.js';
import { CHAT_FIELDS, HTTP_REQUEST_FIELDS, REDIS_REQUEST_FIELDS, SQL_REQUEST_FIELDS, STEP_OPTION_FIELDS } from './fields/probes.js';
import { forService } from './fields/rules.js';
import type { PublicFacts } from './public-facts.js';

/** The placeholder `[redacted:text]`. Reports suggest no curl command for a request that holds it. */
export const REMOVED_PART = redactedAs('text');

/** The diagnosis needs to know whether a chat has these parameters of the OpenAI API, but not their values. */
const CHAT_PARAMETERS = [
  ...['temperature', 'top_p', 'n', 'stop', 'seed', 'response_format', 'logit_bias', 'logprobs', 'top_logprobs', 'max_completion_tokens'],
  ...['tool_choice', 'parallel_tool_calls', 'functions', 'function_call'],
];

type ChatFacts = Pick<PublicFacts, 'isPublicName' | 'numberOf'>;

const QUERY_OR_FRAGMENT = /[?#]/;
const MODEL_SEPARATOR = /[/:]/;

/**
 * Keeps the segments of a path that AISBF defines, and those that are public names, such as a user of the cluster file.
 * @example `/api/u/alice/orders?id=7` becomes `/api/u/alice/[redacted:text]?[redacted:text]`.
 */
export function shareablePath(path: string, facts: PublicFacts): string {
  const isPublic = (segment: string): boolean => isReleasedWord(segment) || facts.isPublicName(segment);
  const [withoutQuery = ''] = path.split(QUERY_OR_FRAGMENT, 1);
  const segments = withoutQuery.split('/').map((segment) => (segment === '' || isPublic(segment) ? segment : REMOVED_PART));
  const query = withoutQuery === path ? '' : `?${REMOVED_PART}`;
  return `${segments.join('/')}${query}`;
}

/**
 * Returns a numbered placeholder, such as `[redacted:text2]`, for all that a chat sends besides `model` and `stream`. Equal chats get
 * equal numbers.
 */
function promptPlaceholder(fields: Record<string, unknown>, facts: ChatFacts): string {
  const sent = JSON.stringify(omit(fields, ['model', 'stream']));
  // The runner may end a prompt with white space (a cache marker), so that it misses the response cache. Such a chat gets the number of
  // the unmarked chat and a new marker, so that the diagnosis can still compare the two.
  const withoutMarker = withoutMarkers(sent);
  const placeholder = redactedAs(`text${facts.numberOf(withoutMarker)}`);
  return withoutMarker === sent ? placeholder : `${placeholder}${cacheMarker(facts.numberOf(sent))}`;
}

function isPublicModel(model: unknown, facts: ChatFacts): model is string {
  if (typeof model !== 'string') return false;
  return facts.isPublicName(model) || model.split(MODEL_SEPARATOR).every(facts.isPublicName);
}

/**
 * Returns the outline of a chat's body: its model, its token limit, and whether it has images, tools or standard parameters.
 * @example
 * `{ model: 'alpha/m', temperature: 0, messages: [...] }` becomes
 * `{ temperature: '[redacted:text]', model: 'alpha/m', messages: [{ role: 'user', content: '[redacted:text1]' }] }`.
 */
export function shareableChat(body: unknown, facts: ChatFacts): Readonly<Record<string, Json>> {
  const fields = isPlainObject(body) ? body : {};
  const { model, stream, max_tokens: maxTokens } = fields;
  const parameters = CHAT_PARAMETERS.filter((name) => name in fields);
  const optionalParts = optionalPartsOf(fields);
  const text = promptPlaceholder(fields, facts);
  const content = optionalParts.includes('images') ? [{ type: 'text', text }, { type: 'image_url' }] : text;
  return {
    ...Object.fromEntries(parameters.map((name) => [name, REMOVED_PART])),
    ...(isPublicModel(model, facts) && { model }),
    ...(typeof stream === 'boolean' && { stream }),
    ...(typeof maxTokens === 'number' && { max_tokens: maxTokens }),
    ...(optionalParts.includes('tools') && { tools: [REMOVED_PART] }),
    messages: [{ role: 'user', content }],
  };
}

/** Returns the new body. A form, a raw body and headers are dropped, so a placeholder in the body shows that the request had one. */
function shareableRequestBody({ chat, body, form, rawBody, headers }: HttpRequest, facts: PublicFacts): unknown {
  const hasContent = [body, form, rawBody, headers].some((part) => part !== undefined);
  if (!hasContent) return undefined;
  return chat === undefined ? REMOVED_PART : shareableChat(body, facts);
}

/** `chat` tells the runner how to send a chat safely. Its only prompt is in `again`, a second chat that is sent if the first is slow. */
function shareableChatOptions(chat: ChatHarm, facts: PublicFacts): ChatHarm {
  const again = chat.again && { key: chat.again.key, body: shareableChat(chat.again.body, facts) };
  return forService(chat, CHAT_FIELDS, { again });
}

function shareableHttpRequest(request: HttpRequest, step: StepOptions | undefined, facts: PublicFacts): HttpRequest {
  const { key, method, to, chat } = request;
  const path = shareablePath(request.path, facts);
  // The key identifies the request in the record. It includes the path, so it stays only if the path does.
  const shareableKey = path === request.path ? key : `${method} ${path} of ${destinationName(to)} #${facts.numberOf(key)}`;
  return forService(request, HTTP_REQUEST_FIELDS, {
    key: shareableKey,
    step,
    path,
    body: shareableRequestBody(request, facts),
    chat: chat && shareableChatOptions(chat, facts),
  });
}

/**
 * Returns what another service, such as Slack, may know of a request that a user wrote: its target and outline, but not its content.
 * @example An SQL step keeps its account. Its statement becomes `[redacted:text]`, and its key a number, such as `sql #3`.
 */
export function shareableRequest(request: ProbeRequest, facts: PublicFacts): ProbeRequest {
  // Only the request of a spec (a user's test) has `step`, with options such as its time limit.
  const step = request.step && forService(request.step, STEP_OPTION_FIELDS);
  if (request.kind === 'http') return shareableHttpRequest(request, step, facts);
  const key = `${request.kind} #${facts.numberOf(request.key)}`;
  if (request.kind === 'sql') return forService(request, SQL_REQUEST_FIELDS, { key, step, sql: REMOVED_PART, params: [] });
  // The only other requests that users write are the Redis commands `ttl` and `scan`.
  const isTtl = request.kind === 'redis' && request.op.name === 'ttl';
  const op: RedisRequest['op'] = isTtl ? { name: 'ttl', key: REMOVED_PART } : { name: 'scan', pattern: REMOVED_PART };
  const redisRequest: RedisRequest = { ...request, kind: 'redis', op };
  return forService(redisRequest, REDIS_REQUEST_FIELDS, { key, step, op });
}
