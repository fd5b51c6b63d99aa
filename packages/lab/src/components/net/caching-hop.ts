import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from 'node:http';
import { buffer } from 'node:stream/consumers';
import type { BalancerMiddleware, SendToBalancer } from './hop.js';
import { badGateway, bufferRequest, endToEndHeaders } from './http-proxy.js';

export interface CachingOptions {
  /** A response is cached once its URL has been requested this many times. */
  readonly afterUses: number;
  /** How long a cached response is served. */
  readonly forMs: number;
}

interface CachedResponse {
  readonly atMs: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
}

/**
 * Creates a faulty middleware for the balancer, which caches GET responses by URL alone. It ignores tokens, so one client can
 * receive another's response. The middleware returns true for the requests that it handles.
 */
export function urlCachingMiddleware({ afterUses, forMs }: CachingOptions): BalancerMiddleware {
  const cache = new Map<string, CachedResponse>();
  const requestCountByUrl = new Map<string, number>();

  async function respond(request: IncomingMessage, response: ServerResponse, sendToBalancer: SendToBalancer): Promise<void> {
    const url = request.url ?? '/';
    const cached = cache.get(url);
    if (cached !== undefined && Date.now() - cached.atMs < forMs) {
      const age = String(Math.floor((Date.now() - cached.atMs) / 1000));
      response.writeHead(200, { ...cached.headers, age }).end(cached.body);
      return;
    }
    const balancerResponse = await sendToBalancer(await bufferRequest(request));
    const headers = endToEndHeaders(balancerResponse);
    const body = await buffer(balancerResponse);
    const status = balancerResponse.statusCode ?? 502;
    const count = (requestCountByUrl.get(url) ?? 0) + 1;
    requestCountByUrl.set(url, count);
    if (status === 200 && count >= afterUses) cache.set(url, { atMs: Date.now(), headers, body });
    response.writeHead(status, headers).end(body);
  }

  return (request, response, sendToBalancer) => {
    if (request.method !== 'GET') return false;
    respond(request, response, sendToBalancer).catch((error: unknown) => badGateway(response, String(error)));
    return true;
  };
}
