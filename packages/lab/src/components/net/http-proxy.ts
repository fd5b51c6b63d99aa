import type { IncomingMessage, ServerResponse } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { createProxyServer } from 'httpxy';
import type { Endpoint } from './endpoint.js';

export interface Forwarding {
  readonly to: Endpoint;
  /** Whether the response is buffered until it is complete. */
  readonly held?: boolean;
}

export type Forward = (request: IncomingMessage, response: ServerResponse, forwarding: Forwarding) => void;

/**
 * Creates a forwarder. Each request gets a new upstream connection, and streams are forwarded as they arrive. The upstream cannot
 * overwrite a header that is already set on the client's response. If the upstream aborts, the client's response is aborted too.
 * @param onFailure is called if the upstream is unreachable or disconnects before it responds
 */
export function createHttpForwarder(onFailure: (response: ServerResponse, error: Error) => void): Forward {
  const proxy = createProxyServer({ agent: false });
  const bufferedResponses = new WeakSet<object>();

  proxy.on('proxyRes', (upstreamResponse, _request, response) => {
    // The upstream connection closes after each request, but the client's connection should stay open.
    const connectionHeaders = ['connection', 'keep-alive'];
    const headersAlreadySet = response.getHeaderNames();
    for (const name of [...connectionHeaders, ...headersAlreadySet]) delete upstreamResponse.headers[name];
    if (bufferedResponses.has(response)) void forwardBuffered(upstreamResponse, response);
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

async function forwardBuffered(upstreamResponse: IncomingMessage, response: ServerResponse): Promise<void> {
  try {
    const body = await buffer(upstreamResponse);
    const { 'transfer-encoding': _chunked, ...headers } = upstreamResponse.headers;
    response.writeHead(upstreamResponse.statusCode ?? 502, { ...headers, 'content-length': body.length }).end(body);
  } catch {
    // The upstream aborted. The client must see that, not a partial response that looks complete.
    response.destroy();
  }
}

export function badGateway(response: ServerResponse, why: string): void {
  response.writeHead(502, { 'content-type': 'text/plain' }).end(`Bad Gateway: ${why}\n`);
}
