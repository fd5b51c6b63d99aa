import { isTimeout } from '../model/lost-connection.js';
import type { Outcome } from '../model/observation.js';
import type { HttpRequest } from '../model/probe-request.js';
import { interpretResponse } from './reading.js';

/** True for a time-out, and for the statuses with which a gateway gives up waiting. */
export function wasGivenUp(request: HttpRequest, outcome: Outcome): boolean {
  if (outcome.kind === 'unanswered') return isTimeout(outcome.class);
  if (outcome.kind !== 'answered' || outcome.answer.kind !== 'http' || ![502, 504].includes(outcome.answer.status)) return false;
  return request.chat === undefined || interpretResponse(request, outcome).meaning.code === 'gateway-error';
}
