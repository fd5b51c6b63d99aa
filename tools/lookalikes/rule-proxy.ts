import { request as httpRequest, type OutgoingHttpHeaders, type ServerResponse, STATUS_CODES } from 'node:http';
import { pipeline } from 'node:stream';
import { omit } from 'es-toolkit';
import type { Endpoint } from '../../packages/lab/src/components/net/endpoint.js';
import { bufferRequest, type Passed } from '../../packages/lab/src/components/net/http-proxy.js';
import { type ListeningServer, listenOnLoopback } from '../../packages/lab/src/components/net/http-server.js';

/** A response that the proxy makes itself. */
export interface ProxyResponse {
  readonly status: number;
  readonly headers: OutgoingHttpHeaders;
  readonly text: string;
}

/** Returns the request to forward, which it may change, or a response in place of the server's. */
export type ProxyRule = (request: Passed) => Passed | ProxyResponse | Promise<Passed | ProxyResponse>;

export function htmlPage(status: number, server: string, detail = ''): ProxyResponse {
  const title = `${status} ${STATUS_CODES[status]}`;
  const text = `<html><head><title>${title}</title></head><body><h1>${title}</h1>${detail}</body></html>\n`;
  return { status, headers: { 'content-type': 'text/html', server }, text };
}

export function jsonResponse(status: number, body: object): ProxyResponse {
  return { status, headers: { 'content-type': 'application/json' }, text: JSON.stringify(body) };
}

/** Returns a rule that gives this response to every nth request, and forwards the others. */
export function everyNth(n: number, response: ProxyResponse): ProxyRule {
  let count = 0;
  return (request) => (++count % n === 0 ? response : request);
}

export const isChat = ({ method, url }: Passed): boolean => method === 'POST' && url.endsWith('/chat/completions');

function forward({ method, url, headers, body }: Passed, server: Endpoint, response: ServerResponse): void {
  const length = body.length > 0 ? { 'content-length': body.length } : {};
  const forwardedHeaders = { ...omit(headers, ['transfer-encoding']), ...length };
  const forwarded = httpRequest({ ...server, method, path: url, headers: forwardedHeaders, agent: false }, (received) => {
    response.writeHead(received.statusCode ?? 502, omit(received.headers, ['connection', 'keep-alive']));
    // If either side breaks off, pipeline destroys the other, which is all that a proxy can do.
    pipeline(received, response, () => undefined);
  });
  forwarded.on('error', () => response.destroy()).end(body);
  response.on('close', () => forwarded.destroy());
}

/** Starts an HTTP proxy on loopback that applies the rule to each request. */
export function startRuleProxy(server: Endpoint, rule: ProxyRule): Promise<ListeningServer> {
  return listenOnLoopback((request, response) => {
    bufferRequest(request)
      .then(rule)
      .then((result) => {
        if ('status' in result) response.writeHead(result.status, result.headers).end(result.text);
        else forward(result, server, response);
      })
      .catch(() => response.destroy());
  });
}
