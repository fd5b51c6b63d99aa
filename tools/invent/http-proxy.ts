import { type IncomingMessage, type ServerResponse, STATUS_CODES } from 'node:http';
import type { Endpoint } from '../../packages/lab/src/components/net/endpoint.js';
import { createHttpForwarder } from '../../packages/lab/src/components/net/http-proxy.js';
import { type ListeningServer, listenOnLoopback } from '../../packages/lab/src/components/net/http-server.js';
import { type Failure, isOfProvider, type Which } from './failure.js';
import type { Gate } from './gate.js';

function kindsOf({ method, url = '' }: IncomingMessage): readonly Which[] {
  const kind = method === 'POST' ? 'writes' : 'reads';
  return url.startsWith('/api/u/') ? [kind, 'users'] : [kind];
}

function fail({ site, effect, status }: Failure, request: IncomingMessage, response: ServerResponse): void {
  if (effect === 'reset') request.socket.resetAndDestroy();
  if (effect !== 'error') return;
  const message = STATUS_CODES[status];
  const [type, body] = isOfProvider(site)
    ? ['application/json', JSON.stringify({ error: { message } })]
    : ['text/html', `<html><body><h1>${status} ${message}</h1></body></html>`];
  request.resume().on('end', () => response.writeHead(status, { 'content-type': type }).end(body));
}

/** Starts a fault-injecting HTTP proxy on loopback. The gate decides whether each request is forwarded, delayed or failed. */
export function startHttpProxy(to: Endpoint, gate: Gate): Promise<ListeningServer> {
  const forward = createHttpForwarder((response) => response.socket?.resetAndDestroy());
  const known = new WeakSet<object>();
  let inFlight = 0;
  return listenOnLoopback((request, response) => {
    const connection = request.socket;
    const connectMs = known.has(connection) ? 0 : gate.connect();
    known.add(connection);
    const bytes = Number(request.headers['content-length'] ?? 0);
    const decision = gate.admit(kindsOf(request), { connection, othersUnderWay: inFlight, bytes });
    if (decision === 'fail') return fail(gate.failure, request, response);
    inFlight += 1;
    const timer = setTimeout(() => forward(response, { to }), connectMs + decision);
    response.on('close', () => {
      inFlight -= 1;
      clearTimeout(timer);
    });
  });
}
