import { bodyBytes } from '../contracts/http-response.js';
import { failureText } from '../model/failure-text.js';
import type { HttpResponse, Outcome, Response } from '../model/observation.js';
import type { ProbeRequest } from '../model/probe-request.js';
import {
  ANSWERED_FIELDS,
  HTTP_RESPONSE_FIELDS,
  REDIS_RESPONSE_FIELDS,
  SQL_RESPONSE_FIELDS,
  UNANSWERED_FIELDS,
  WITHHELD_FIELDS,
} from './fields/outcomes.js';
import { forService } from './fields/rules.js';
import { headerLine, type PublicFacts, TEXT_REMOVED } from './public-facts.js';
import { shareableBody } from './shareable-body.js';

// The response to a request that a user wrote may repeat that request anywhere. So a header or a message stays only if one of this tool's
// own requests received it too (`facts.wasReceived`).

const CONTENT_TYPES = ['application/json', 'text/event-stream', 'text/html', 'text/plain'];

/** `servedBy.raw` is the balancer's header that names the serving node. That node's id replaces it if the id is known (`node`). */
function shareableServedBy({ servedBy }: HttpResponse, publicHeaderValues: readonly string[]): HttpResponse['servedBy'] {
  if (servedBy === undefined) return undefined;
  if (servedBy.node !== undefined) return { raw: servedBy.node, node: servedBy.node };
  return { raw: publicHeaderValues.includes(servedBy.raw) ? servedBy.raw : TEXT_REMOVED };
}

function shareableHttpResponse(request: ProbeRequest, http: HttpResponse, facts: PublicFacts): HttpResponse {
  // The diagnosis needs the content type, so a standard one always stays, though its parameters may not.
  const contentType = CONTENT_TYPES.find((known) => http.headers['content-type']?.startsWith(known));
  const publicHeaders = Object.entries(http.headers).filter(([name, value]) => facts.wasReceived(headerLine(name, value)));
  const headers = Object.fromEntries(publicHeaders);
  return forService(http, HTTP_RESPONSE_FIELDS, {
    headers: { ...(contentType && { 'content-type': contentType }), ...headers },
    body: shareableBody(request, http, facts),
    // `whole` describes the original body. A real hash would let a reader test guesses, so equal bodies get equal numbers instead.
    whole: { bytes: bodyBytes(http), sha256: String(facts.numberOf(http.body)) },
    servedBy: shareableServedBy(http, Object.values(headers)),
  });
}

function shareableResponse(request: ProbeRequest, response: Response, facts: PublicFacts): Response {
  switch (response.kind) {
    case 'http':
      return shareableHttpResponse(request, response, facts);
    case 'sql':
      // Only the number of rows stays.
      return forService(response, SQL_RESPONSE_FIELDS, { rows: response.rows.map(() => ({})) });
    case 'redis':
      return forService(response, REDIS_RESPONSE_FIELDS);
    default:
      // A user's request gets no other kind of response. If a record has one anyway, it becomes the one with the fewest fields.
      return { kind: 'redis' };
  }
}

/**
 * Returns what another service, such as Slack, may know of the outcome of a user's request: the status, sizes, times and kind of error.
 * @example A request that timed out keeps its class `headers-timeout`, and its message becomes `timeout`.
 */
export function shareableOutcome(request: ProbeRequest, outcome: Outcome, facts: PublicFacts): Outcome {
  switch (outcome.kind) {
    case 'answered':
      return forService(outcome, ANSWERED_FIELDS, { answer: shareableResponse(request, outcome.answer, facts) });
    case 'unanswered': {
      const message = facts.wasReceived(outcome.message) ? outcome.message : failureText(outcome.class);
      return forService(outcome, UNANSWERED_FIELDS, { message });
    }
    case 'withheld':
      // The request was not sent, and the runner wrote the reason.
      return forService(outcome, WITHHELD_FIELDS);
  }
}
