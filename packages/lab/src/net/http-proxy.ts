import type { IncomingMessage, ServerResponse } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { createProxyServer } from 'httpxy';
import type { Endpoint } from './endpoint.js';

/** Where and how one request is forwarded. */
export interface Forwarding {
  readonly to: Endpoint;
  /** Whether the response is buffered until it is complete. */
  readonly held?: boolean;
}

/** Forwards one request to an HTTP server, and its response to the client. */
export type Forward = (request: IncomingMessage, response: ServerResponse, forwarding: Forwarding) => void;

/**
 * Creates a forwarder. Each request gets a new upstream connection, and streams are forwarded as they arrive. Headers that are already
 * set on the response override the upstream's. If the upstream aborts its response, the client's is aborted too.
 * @param onFailure is called if the upstream is unreachable or disconnects before it responds
 */
export function createHttpForwarder(onFailure: (response: ServerResponse, error: Error) => void): Forward {
  const proxy = createProxyServer({ agent: false });
  const bufferedResponses = new WeakSet<object>();

  proxy.on('proxyRes', (received, _request, response) => {
    // The upstream connection closes after each request, but the client's should stay open.
    // Headers that are already set on the client's response are removed too, so that the upstream cannot overwrite them.
    for (const name of ['connection', 'keep-alive', ...response.getHeaderNames()]) delete received.headers[name];
    if (bufferedResponses.has(response)) void forwardBuffered(received, response);
  });
  proxy.on('error', (error, _request, response) => {
    const isHttpResponse = response !== undefined && 'writeHead' in response;
    if (!isHttpResponse || response.destroyed) return;
    if (response.headersSent) response.destroy();
    else onFailure(response, error);
  });

  return (request, response, forwarding) => {
    const shouldBuffer = forwarding.held === true;
    if (shouldBuffer) bufferedResponses.add(response);
    const { host, port } = forwarding.to;
    // A rejection is ignored, because the 'error' handler above receives the same error.
    proxy.web(request, response, { target: `http://${host}:${port}`, selfHandleResponse: shouldBuffer }).catch(() => undefined);
  };
}

async function forwardBuffered(received: IncomingMessage, response: ServerResponse): Promise<void> {
  try {
    const body = await buffer(received);
    const { 'transfer-encoding': _chunked, ...headers } = received.headers;
    response.writeHead(received.statusCode ?? 502, { ...headers, 'content-length': body.length }).end(body);
  } catch {
    // The upstream aborted. The client must see that, not a partial response that looks complete.
    response.destroy();
  }
}

/** Responds with 502 in plain text. */
export function badGateway(response: ServerResponse, why: string): void {
  response.writeHead(502, { 'content-type': 'text/plain' }).end(`Bad Gateway: ${why}\n`);
}
