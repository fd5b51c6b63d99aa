import { omit, pick } from 'es-toolkit';
import type { Observation, Outcome } from '../../model/observation.js';
import type { ChatHarm, ProbeRequest } from '../../model/probe-request.js';
import { redactedAs } from '../../model/redacted.js';

export const REMOVED = 'removed';

type Alias = (text: string) => string;

/** The id of a call holds the name of its spec. So does the group of a chat that names no model. */
const anonymousChat = (chat: ChatHarm, alias: Alias): ChatHarm => ({
  ...omit(chat, ['again', 'variant']),
  ...(chat.declared && { declared: { ...chat.declared, call: alias(chat.declared.call) } }),
  ...(chat.sentinel !== undefined && chat.kind === 'direct' && { sentinel: alias(chat.sentinel) }),
});

function anonymousRequest(request: ProbeRequest, newId: string, isPublic: (segment: string) => boolean, alias: Alias): ProbeRequest {
  const common = { key: newId, step: pick(request.step ?? {}, ['isFollowUp', 'mayFailProvider', 'timeoutMs']) };
  switch (request.kind) {
    case 'http': {
      const [path = ''] = request.path.split('?', 1);
      const segments = path.split('/').map((segment) => (isPublic(segment) ? segment : REMOVED));
      return {
        ...pick(request, ['kind', 'effect', 'factors', 'to', 'bearer', 'method', 'jar', 'pauseMs', 'health', 'afterChats']),
        ...common,
        path: segments.join('/'),
        // Without its body, no curl could repeat the request.
        ...((request.body ?? request.form ?? request.rawBody) !== undefined && { body: redactedAs(REMOVED) }),
        ...(request.chat && { chat: anonymousChat(request.chat, alias) }),
      };
    }
    case 'sql':
      return { ...request, ...common, sql: REMOVED, params: [] };
    case 'redis':
      return { ...request, ...common, op: request.op.name === 'ttl' ? { name: 'ttl', key: REMOVED } : { name: 'scan', pattern: REMOVED } };
    default:
      // Specs send no other kind of request.
      return request;
  }
}

function anonymousOutcome({ question, outcome }: Observation): Outcome {
  // A `withheld` request was not sent, and the reason may name the spec.
  if (outcome.kind === 'withheld') return { ...outcome, detail: REMOVED };
  // An error of MySQL or Redis may quote the SQL or a Redis key.
  const isMysqlOrRedisError = outcome.kind === 'unanswered' && question.kind !== 'http';
  return isMysqlOrRedisError ? { ...outcome, message: REMOVED } : outcome;
}

/**
 * Anonymises one request of a spec and its outcome.
 * @param newId replaces the id of the request, because the original id contains the request's path
 * @param isPublic returns true if a path segment may stay; the diagnosis needs the paths to recognise AISBF's endpoints
 */
export const anonymousObservation = (
  observation: Observation,
  newId: string,
  isPublic: (segment: string) => boolean,
  alias: Alias,
): Observation => ({
  ...observation,
  question: anonymousRequest(observation.question, newId, isPublic, alias),
  outcome: anonymousOutcome(observation),
});
