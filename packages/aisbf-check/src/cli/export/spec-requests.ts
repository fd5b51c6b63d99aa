import type { Observation, Outcome } from '../../model/observation.js';
import type { ChatHarm, HttpRequest, ProbeRequest, RedisRequest } from '../../model/probe-request.js';
import { redactedAs } from '../../model/redacted.js';
import {
  CHAT_FIELDS,
  HTTP_REQUEST_FIELDS,
  REDIS_REQUEST_FIELDS,
  SQL_REQUEST_FIELDS,
  STEP_OPTION_FIELDS,
} from '../../privacy/fields/probes.js';
import { forExport, inOrderOf } from '../../privacy/fields/rules.js';
import { type Aliases, REMOVED } from './aliases.js';

/** True if a segment of a path may stay. The diagnosis recognises the endpoints of AISBF by their paths. */
type IsPublicSegment = (segment: string) => boolean;

/** @example `/api/Zeppelin?id=7` becomes `/api/removed`. */
function anonymousPath(path: string, isPublic: IsPublicSegment): string {
  const [withoutQuery = ''] = path.split('?', 1);
  const segments = withoutQuery.split('/').map((segment) => (isPublic(segment) ? segment : REMOVED));
  return segments.join('/');
}

/** Reports suggest no curl command for a request with this placeholder, which is right: without its body, nobody can repeat it. */
function anonymousBody({ body, form, rawBody }: HttpRequest): string | undefined {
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

function anonymousRequest(request: ProbeRequest, isPublic: IsPublicSegment, alias: Aliases): ProbeRequest {
  // The original key may hold a text of the spec, such as the path.
  const key = alias.request(request.key);
  const step = request.step && forExport(request.step, STEP_OPTION_FIELDS);
  switch (request.kind) {
    case 'http':
      return forExport(request, HTTP_REQUEST_FIELDS, {
        key,
        step,
        path: anonymousPath(request.path, isPublic),
        body: anonymousBody(request),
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

/**
 * Removes the texts of a spec from one of its requests (`question`), and from an error that may quote them. A response stays for now,
 * because a later step of the export filters all responses.
 * @example The request of an SQL step gets the key `request-1`, the statement `removed`, and no parameters.
 */
export function anonymousObservation(observation: Observation, isPublic: IsPublicSegment, alias: Aliases): Observation {
  return { ...observation, question: anonymousRequest(observation.question, isPublic, alias), outcome: anonymousOutcome(observation) };
}
