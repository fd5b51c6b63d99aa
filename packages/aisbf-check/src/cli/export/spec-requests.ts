import { omit, pick } from 'es-toolkit';
import type { Observation, Outcome } from '../../model/observation.js';
import type { ProbeRequest } from '../../model/probe-request.js';

/** Stands in an export for what a spec's author wrote. */
export const REMOVED = 'removed';

/** The request of a spec without its query, headers, body, statement and keys. What tells where it went stays. */
function anonymousRequest(request: ProbeRequest, key: string, isPublic: (segment: string) => boolean): ProbeRequest {
  const common = { key, step: pick(request.step ?? {}, ['isFollowUp', 'mayFailProvider', 'timeoutMs']) };
  switch (request.kind) {
    case 'http': {
      const [path = ''] = request.path.split('?', 1);
      const segments = path.split('/').map((segment) => (isPublic(segment) ? segment : REMOVED));
      return {
        ...pick(request, ['kind', 'effect', 'factors', 'to', 'bearer', 'method', 'jar', 'pauseMs', 'health', 'afterChats']),
        ...common,
        path: segments.join('/'),
        ...(request.chat && { chat: omit(request.chat, ['again', 'variant']) }),
      };
    }
    case 'sql':
      return { ...request, ...common, sql: REMOVED, params: [] };
    case 'redis':
      return { ...request, ...common, op: request.op.name === 'ttl' ? { name: 'ttl', key: REMOVED } : { name: 'scan', pattern: REMOVED } };
    default:
      // Specs send no other kind of probe.
      return request;
  }
}

/** The reason for withholding a request may name its spec, and the error of a store may quote the statement. */
function anonymousOutcome({ question, outcome }: Observation): Outcome {
  if (outcome.kind === 'withheld') return { ...outcome, detail: REMOVED };
  return outcome.kind === 'unanswered' && question.kind !== 'http' ? { ...outcome, message: REMOVED } : outcome;
}

/**
 * An observation of a spec without what its author wrote.
 * @param key replaces the key of the request, which holds its path
 * @param isPublic whether a segment of a path may stay; the diagnosis tells AISBF's endpoints apart by their paths
 */
export const anonymousObservation = (observation: Observation, key: string, isPublic: (segment: string) => boolean): Observation => ({
  ...observation,
  question: anonymousRequest(observation.question, key, isPublic),
  outcome: anonymousOutcome(observation),
});
