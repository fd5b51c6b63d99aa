import type { Cluster } from '../../cluster-file/cluster.js';
import type { Outcome } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { needsTokenLookup } from '../../patterns/series.js';
import { isSlow } from '../../patterns/slow-thresholds.js';

/** If its database hangs, a node still serves the requests that need no token lookup. So its lookups count as a target of their own. */
export const lookupTargetOf = (target: string): string => `${target}, look-ups`;

export function needsOnlyNode(request: HttpRequest, cluster: Cluster): boolean {
  const isStepOfUserTest = request.step !== undefined;
  const usesCookies = request.jar !== undefined;
  if (request.method !== 'GET' || isStepOfUserTest || usesCookies) return false;
  return request.needsCache !== true && !needsTokenLookup(request, cluster);
}

/** Returns the outcome to record for a lookup. A slow server error counts as a time-out, because the node gave up waiting for its database. */
export function lookUpOutcome(outcome: Outcome): Outcome {
  if (outcome.kind !== 'answered' || outcome.answer.kind !== 'http') return outcome;
  const { status, headersMs } = outcome.answer;
  if (status < 500 || !isSlow(headersMs, 'stalledResponse')) return outcome;
  const message = `requests that need the database get HTTP ${status} after ${(headersMs / 1000).toFixed(0)} s`;
  return { kind: 'unanswered', class: 'headers-timeout', message };
}
