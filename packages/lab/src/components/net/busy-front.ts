import type { Endpoint } from './endpoint.js';
import { createHttpForwarder, sendError } from './http-proxy.js';
import { type ListeningServer, listenOnLoopback } from './http-server.js';

/** Starts a proxy that forwards at most `limit` requests at once and rejects the rest with 503, like uvicorn with a concurrency limit. */
export function startConcurrencyLimitProxy(to: Endpoint, limit: number): Promise<ListeningServer> {
  let inFlight = 0;
  const forward = createHttpForwarder((reply) => reply.destroy());
  return listenOnLoopback((_incoming, reply) => {
    if (inFlight >= limit) return sendError(reply, 503, 'Service Unavailable', { 'content-type': 'text/plain; charset=utf-8' });
    inFlight += 1;
    reply.on('close', () => (inFlight -= 1));
    forward(reply, { to });
  });
}
