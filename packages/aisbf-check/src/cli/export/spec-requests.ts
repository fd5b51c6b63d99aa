import { uniq } from 'es-toolkit';
import { isReleasedWord } from '../../contracts/released-paths.js';
import type { RunView } from '../../judge/run-view.js';
import type { Observation, Outcome } from '../../model/observation.js';
import type { ChatHarm, HttpRequest, ProbeRequest, RedisRequest } from '../../model/probe-request.js';
import { redactedAs } from '../../model/redacted.js';
import { CONSISTENCY_CHECK } from '../../model/spec.js';
import {
  CHAT_FIELDS,
  HTTP_REQUEST_FIELDS,
  REDIS_REQUEST_FIELDS,
  SQL_REQUEST_FIELDS,
  STEP_OPTION_FIELDS,
} from '../../privacy/fields/probes.js';
import { forExport, inOrderOf } from '../../privacy/fields/rules.js';
import { shareableChat } from '../../privacy/shareable-request.js';
import { type Aliases, REMOVED } from './aliases.js';

/**
 * Keeps the segments that AISBF defines, by which the diagnosis recognises an endpoint, and the ids of the cluster.
 * @example `/api/u/alice/orders?id=7` becomes `/api/u/alice/removed`.
 */
export function anonymousPath(path: string, ids: ReadonlySet<string>): string {
  const [withoutQuery = ''] = path.split('?', 1);
  const segments = withoutQuery.split('/').map((segment) => (isReleasedWord(segment) || ids.has(segment) ? segment : REMOVED));
  return segments.join('/');
}

/** Reports suggest no curl command for a request with this placeholder, which is right: without its body, nobody can repeat it. */
function anonymousBody({ chat, body, form, rawBody }: HttpRequest, alias: Aliases): unknown {
  // The diagnosis reads the outline of a chat. Its only name is the model, which an export keeps.
  if (chat !== undefined) return shareableChat(body, { isPublicName: () => true, numberOf: alias.numberOfPrompt });
  const content = body ?? form ?? rawBody;
  return content === undefined ? undefined : redactedAs(REMOVED);
}

/**
 * Two labels by which the runner groups chats may hold the name of a spec: `declared.call` always does, and `sentinel` does unless the
 * chat calls a rotation or an autoselect.
 */
function anonymousChatOptions(chat: ChatHarm, alias: Aliases): ChatHarm {
  const { kind, declared, sentinel } = chat;
  const mayNameSpec = sentinel !== undefined && kind === 'direct';
  const anonymous = forExport(chat, CHAT_FIELDS, {
    declared: declared && { ...declared, call: alias.value(declared.call) },
    sentinel: mayNameSpec ? alias.value(sentinel) : sentinel,
  });
  return inOrderOf(chat, anonymous);
}

const anonymousRedisCommand = ({ name }: RedisRequest['op']): RedisRequest['op'] =>
  name === 'ttl' ? { name: 'ttl', key: REMOVED } : { name: 'scan', pattern: REMOVED };

function anonymousRequest(request: ProbeRequest, key: string, ids: ReadonlySet<string>, alias: Aliases): ProbeRequest {
  const step = request.step && forExport(request.step, STEP_OPTION_FIELDS);
  switch (request.kind) {
    case 'http':
      return forExport(request, HTTP_REQUEST_FIELDS, {
        key,
        step,
        path: anonymousPath(request.path, ids),
        body: anonymousBody(request, alias),
        chat: request.chat && anonymousChatOptions(request.chat, alias),
      });
    case 'sql':
      return inOrderOf(request, forExport(request, SQL_REQUEST_FIELDS, { key, step, sql: REMOVED, params: [] }));
    case 'redis':
      return inOrderOf(request, forExport(request, REDIS_REQUEST_FIELDS, { key, step, op: anonymousRedisCommand(request.op) }));
    default:
      // Specs send no other kind of request.
      return request;
  }
}

function anonymousOutcome({ question: request, outcome }: Observation): Outcome {
  // A `withheld` request was not sent, and the reason may name the spec.
  if (outcome.kind === 'withheld') return { ...outcome, detail: REMOVED };
  // An error of MySQL or Redis may quote the SQL or a Redis key.
  const isMysqlOrRedisError = outcome.kind === 'unanswered' && request.kind !== 'http';
  return isMysqlOrRedisError ? { ...outcome, message: REMOVED } : outcome;
}

const isChat = (request: ProbeRequest): request is HttpRequest & { readonly chat: ChatHarm } =>
  request.kind === 'http' && request.chat !== undefined;

/**
 * Removes the texts of specs and `consistency` items from the requests of a run, and from the errors that may quote them. Responses stay,
 * because a later step of the export filters them all. `keyOf` returns the key that a request then has.
 * @example The request of an SQL step gets the key `request-1`, the statement `removed`, and no parameters.
 */
export function anonymousObservations({ record, cases }: RunView, ids: ReadonlySet<string>, alias: Aliases) {
  const requests = record.observations.map(({ question }) => question);
  const hasPublicPath = (request: ProbeRequest): boolean => request.kind === 'http' && anonymousPath(request.path, ids) === request.path;
  // In older records, the request of an item has no `step`.
  const itemKeys = new Set(cases.flatMap(({ test, result }) => (test.check === CONSISTENCY_CHECK ? result.evidence : [])));
  const chatsOfSpecs = requests.filter(isChat).filter(({ step }) => step !== undefined);
  const privateChatPaths = uniq(chatsOfSpecs.filter((chat) => !hasPublicPath(chat)).map(({ path }) => path));

  function hasPrivateKey(request: ProbeRequest): boolean {
    // A built-in check may share the request of an item, and finds it by its key.
    if (itemKeys.has(request.key)) return !hasPublicPath(request);
    // A built-in chat may take the path of a spec's chat.
    return request.step !== undefined || (isChat(request) && privateChatPaths.includes(request.path));
  }

  /** The `variant` of a control chat holds the key, and so the path, of the chat that it follows. */
  function withAnonymousVariant(request: ProbeRequest): ProbeRequest {
    if (!isChat(request)) return request;
    const { variant = '' } = request.chat;
    const isPrivate = privateChatPaths.some((path) => variant.includes(path));
    return isPrivate ? { ...request, chat: { ...request.chat, variant: alias.value(variant) } } : request;
  }

  const privateKeys = new Set(requests.filter(hasPrivateKey).map(({ key }) => key));
  const recordedKeys = new Set(requests.map(({ key }) => key));
  const keyOf = (key: string): string => (privateKeys.has(key) || !recordedKeys.has(key) ? alias.request(key) : key);
  // The events of a command hold its requests whole, and an export stores the results instead.
  const observations = record.observations
    .filter(({ question }) => question.kind !== 'command')
    .map((observation): Observation => {
      const { question: request } = observation;
      if (request.step === undefined && !privateKeys.has(request.key)) return { ...observation, question: withAnonymousVariant(request) };
      return {
        ...observation,
        question: anonymousRequest(request, keyOf(request.key), ids, alias),
        outcome: anonymousOutcome(observation),
      };
    });
  return { observations, keyOf };
}
