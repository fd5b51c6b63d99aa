import type { HttpResponse } from '../model/observation.js';
import { responseView } from './http-response.js';
import { isMadeByGateway } from './node-grammar.js';
import { clientRateLimitSchema } from './schemas.js';

/** A response that rate-limits this client. The request reached no route and no provider. */
export interface LimitResponse {
  readonly status: number;
  /** Who applied the limit. A node counts requests by token. A gateway (a balancer or proxy) mostly counts them by client address. */
  readonly by: 'node' | 'gateway';
  /** False for a 503, which a gateway also returns when it has no healthy node. */
  readonly isCertain: boolean;
  readonly retryAfterMs: number | undefined;
}

/** A rate limit must allow a burst of at least this many requests. A tighter limit would reject even one ordinary application. */
export const MIN_BURST = 15;

/** Matches the error page of nginx and its forks. Their 503 means a rate or connection limit, because they report a failed node as 502 or 504. */
const NGINX_PAGE = /<hr><center>(nginx|openresty|angie)/i;

/** `Retry-After` holds either seconds or a date on the server's clock. */
function retryAfterMs({ headers }: HttpResponse): number | undefined {
  const { 'retry-after': value = '', date = '' } = headers;
  const isSeconds = /^\d+(\.\d+)?$/.test(value);
  const ms = isSeconds ? 1000 * Number(value) : Date.parse(value) - Date.parse(date);
  return Number.isNaN(ms) ? undefined : Math.max(0, ms);
}

/** Recognises a rate limit on this client. Returns undefined for every other response, including a 429 for a provider's or an account's quota. */
export function clientRateLimitIn(http: HttpResponse): LimitResponse | undefined {
  const { status, headers, body } = http;
  if (status !== 429 && status !== 503) return undefined;
  const view = responseView(http);
  const limit = { status, isCertain: status === 429, retryAfterMs: retryAfterMs(http) };
  if (status === 429 && clientRateLimitSchema.safeParse(view.json).success) return { ...limit, by: 'node' };
  if (!isMadeByGateway(view, headers['server'])) return undefined;
  const looksLikeLimit = limit.isCertain || limit.retryAfterMs !== undefined || NGINX_PAGE.test(body);
  return looksLikeLimit ? { ...limit, by: 'gateway' } : undefined;
}
