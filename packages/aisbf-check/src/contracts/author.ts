import type { ErrorClass, HttpResponse, Outcome } from '../model/observation.js';
import type { ProbeRequest } from '../model/probe-request.js';
import type { ChatMeaning } from './contract.js';
import { isOwnRejection } from './error-texts.js';
import { responseView } from './http-response.js';
import { classifyChatResponse } from './meaning.js';
import { isMadeByGateway } from './node-grammar.js';
import { responseMessageOf } from './response-message.js';
import { isStoreError } from './store-errors.js';

/** The author of a response is the component that produced it. The diagnosis uses it to attribute an error to the right component. */
export type Author =
  | 'node'
  /* The balancer, or an edge proxy in front of it. */
  | 'balancer'
  /* Something other than a node at a node's address, such as a sidecar or a firewall. */
  | 'proxy'
  /* A provider, whose response a node passed on. */
  | 'provider'
  /* MySQL or Redis, directly or through a node. */
  | 'store'
  /* Our own client, because no response arrived. */
  | 'driver'
  | 'unknown';

/** Whether the author can be recognised for this request. It cannot for HEAD (no body) or the dashboard (HTML, like a gateway's error page). */
export const showsAuthor = (request: ProbeRequest): boolean =>
  request.kind === 'http' && request.method !== 'HEAD' && !request.path.startsWith('/dashboard');

export const isFromGateway = (request: ProbeRequest, http: HttpResponse): boolean =>
  showsAuthor(request) && isMadeByGateway(responseView(http), http.headers['server']);

/** A node returns these results only after it has called a provider. */
const CODES_AFTER_PROVIDER_CALL: ReadonlySet<ChatMeaning['code']> = new Set([
  'completed',
  'all-providers-failed',
  'upstream-failed',
  'upstream-garbled',
  'upstream-rate-limited',
]);

/** The Python error that a node returns when a provider's response has an unexpected shape. */
const UNEXPECTED_SHAPE = 'object has no attribute';

export function authorOfHttp(request: ProbeRequest, http: HttpResponse): Author {
  if (request.kind !== 'http' || !showsAuthor(request)) return 'unknown';
  if (isFromGateway(request, http)) return request.to.kind === 'balancer' ? 'balancer' : 'proxy';
  if (http.status >= 500 && isStoreError(responseMessageOf(http))) return 'store';
  if (request.chat === undefined) return 'node';
  const meaning = classifyChatResponse(responseView(http));
  if (isOwnRejection(meaning) || meaning.joinedParts !== undefined) return 'node';
  const { code, reachedProvider, detail } = meaning;
  const reportsProviderResult = CODES_AFTER_PROVIDER_CALL.has(code) || detail.includes(UNEXPECTED_SHAPE);
  return reachedProvider && reportsProviderResult ? 'provider' : 'node';
}

/** With these errors, the connection to MySQL or Redis failed, so there is normally no reply. */
const CONNECTION_FAILURES: ReadonlySet<ErrorClass> = new Set(['store-refused', 'store-timeout', 'store-tls']);

/** Returns who reported the error of a failed request: MySQL or Redis if it replied with an error, and otherwise our own client. */
export function authorOfFailure(outcome: Extract<Outcome, { kind: 'unanswered' }>): Author {
  // Only a reply from the store has an error number.
  if (outcome.errorNumber !== undefined) return 'store';
  const isErrorReply = outcome.class.startsWith('store-') && !CONNECTION_FAILURES.has(outcome.class);
  return isErrorReply ? 'store' : 'driver';
}
