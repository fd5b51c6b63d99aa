import type { ErrorClass, HttpResponse, Outcome } from '../model/observation.js';
import type { ProbeRequest } from '../model/probe-request.js';
import type { ChatMeaning } from './contract.js';
import { responseView } from './http-response.js';
import { meaningOf } from './meaning.js';
import { isMadeByGateway } from './node-grammar.js';
import { responseMessageOf } from './response-message.js';
import { STORE_ERROR } from './store-errors.js';

/** The component that produced a response. The diagnosis uses it to attribute an error to the right component. */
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

/** Whether the response to this request reveals its author. Dashboard pages are HTML like a gateway's error pages, and HEAD returns no body. */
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
  if (http.status >= 500 && STORE_ERROR.test(responseMessageOf(http))) return 'store';
  if (request.chat === undefined) return 'node';
  const { code, reachedProvider, detail } = meaningOf(responseView(http));
  return reachedProvider && (CODES_AFTER_PROVIDER_CALL.has(code) || detail.includes(UNEXPECTED_SHAPE)) ? 'provider' : 'node';
}

/** In these failures the store did not reply, unless the outcome has an error number. */
const WITHOUT_A_REPLY: ReadonlySet<ErrorClass> = new Set(['store-refused', 'store-timeout', 'store-tls']);

export function authorOfFailure(outcome: Extract<Outcome, { kind: 'unanswered' }>): Author {
  const hasReplied = outcome.errorNumber !== undefined || (outcome.class.startsWith('store-') && !WITHOUT_A_REPLY.has(outcome.class));
  return hasReplied ? 'store' : 'driver';
}
