import type { HttpResponse } from '../model/observation.js';
import { responseView } from './http-response.js';
import { isMadeByGateway } from './node-grammar.js';
import { clientRateLimitSchema } from './schemas.js';

/** A response that rate-limits this client. The request reached no route and no provider. */
export interface LimitResponse {
  readonly status: number;
  /** A node counts by token, a gateway mostly by address. */
  readonly by: 'node' | 'gateway';
  /** False if a gateway without a healthy upstream could return the same response. */
  readonly isCertain: boolean;
  readonly retryAfterMs: number | undefined;
}

/** A rate limit that allows a smaller burst of requests than this would also reject a single ordinary application. */
export const MIN_BURST = 15;

/** The page that nginx returns with 503 for `limit_req` and `limit_conn` (ngx_http_limit_conn_module). A failed upstream gives 502 or 504 there. */
const NGINX_PAGE = /<hr><center>(nginx|openresty|angie)/i;

/** `Retry-After` holds either seconds or a date on the server's clock. */
function retryAfterMs({ headers }: HttpResponse): number | undefined {
  const { 'retry-after': value = '', date = '' } = headers;
  const ms = /^\d+(\.\d+)?$/.test(value) ? 1000 * Number(value) : Date.parse(value) - Date.parse(date);
  return Number.isNaN(ms) ? undefined : Math.max(0, ms);
}

/** Recognises a client rate limit. Returns undefined for every other response, including the 429 of a provider, a rotation or a tier. */
export function clientRateLimitIn(http: HttpResponse): LimitResponse | undefined {
  const { status, headers, body } = http;
  if (status !== 429 && status !== 503) return undefined;
  const view = responseView(http);
  const limit = { status, isCertain: status === 429, retryAfterMs: retryAfterMs(http) };
  if (status === 429 && clientRateLimitSchema.safeParse(view.json).success) return { ...limit, by: 'node' };
  if (!isMadeByGateway(view, headers['server'])) return undefined;
  return limit.isCertain || limit.retryAfterMs !== undefined || NGINX_PAGE.test(body) ? { ...limit, by: 'gateway' } : undefined;
}
