import { type IncomingMessage, request, type ServerResponse } from 'node:http';
import type { Endpoint } from './endpoint.js';
import { type ListeningServer, listenOnLoopback } from './http-server.js';

function forward(incoming: IncomingMessage, reply: ServerResponse, to: Endpoint): void {
  const { method, headers } = incoming;
  const outgoing = request({ ...to, method, path: incoming.url, headers, agent: false }, (response) => {
    reply.writeHead(response.statusCode ?? 502, response.headers);
    response.pipe(reply);
  });
  outgoing.on('error', () => reply.destroy());
  reply.on('close', () => outgoing.destroy());
  incoming.pipe(outgoing);
}

/** Starts a proxy that forwards at most `limit` requests at once and rejects the rest with 503, like uvicorn with a concurrency limit. */
export function startConcurrencyLimitProxy(to: Endpoint, limit: number): Promise<ListeningServer> {
  let inFlight = 0;
  return listenOnLoopback((incoming, reply) => {
    if (inFlight >= limit) {
      incoming.resume();
      reply.writeHead(503, { 'content-type': 'text/plain; charset=utf-8' });
      reply.end('Service Unavailable');
      return;
    }
    inFlight += 1;
    reply.on('close', () => (inFlight -= 1));
    forward(incoming, reply, to);
  });
}
