import { randomUUID } from 'node:crypto';
import { request as httpRequest, type IncomingMessage, type RequestListener, type ServerResponse } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { LOOPBACK } from 'fake-aisbf/net';

/** An HTTP request whose body has been read completely. */
export interface Passed {
  readonly method: string;
  readonly url: string;
  readonly headers: IncomingMessage['headers'];
  readonly body: Buffer;
}

/** Sends a request through the normal load balancing. Rejects if the connection breaks before the response begins. */
export type SendToBalancer = (request: Passed) => Promise<IncomingMessage>;

/** A middleware of the lab's balancer. It returns true if it handles the request, or false to pass it on unread. */
export type BalancerMiddleware = (request: IncomingMessage, response: ServerResponse, sendToBalancer: SendToBalancer) => boolean;

/** Reads a request with its whole body. */
export async function bufferRequest(request: IncomingMessage): Promise<Passed> {
  const { method = 'GET', url = '/', headers } = request;
  return { method, url, headers, body: await buffer(request) };
}

/**
 * Puts middlewares in front of the balancer's listener, the last one foremost. A middleware sends its own requests to the balancer's port.
 * These requests carry its index in a marker header, so that only the middlewares behind it see them.
 */
export function withMiddleware(
  balance: RequestListener,
  getMiddlewares: () => readonly BalancerMiddleware[],
  getPort: () => number,
): RequestListener {
  const markerHeader = `x-${randomUUID()}`;
  const sendPast = (index: number, { method, url, headers, body }: Passed): Promise<IncomingMessage> =>
    new Promise((resolve, reject) => {
      const { 'transfer-encoding': _chunked, ...forwardedHeaders } = headers;
      const lengthHeader = body.length > 0 ? { 'content-length': String(body.length) } : {};
      const requestOptions = { host: LOOPBACK, port: getPort(), method, path: url, agent: false };
      httpRequest({ ...requestOptions, headers: { ...forwardedHeaders, ...lengthHeader, [markerHeader]: index } }, resolve)
        .on('error', reject)
        .end(body);
    });
  return (request, response) => {
    const senderIndex = Number(request.headers[markerHeader] ?? Number.POSITIVE_INFINITY);
    delete request.headers[markerHeader];
    const middlewares = getMiddlewares().slice(0, senderIndex);
    for (const [index, middleware] of [...middlewares.entries()].reverse()) {
      const isHandled = middleware(request, response, (passed) => sendPast(index, passed));
      if (isHandled) return;
    }
    balance(request, response);
  };
}
