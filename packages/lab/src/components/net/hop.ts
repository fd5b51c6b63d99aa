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
 * Puts a middleware in front of the balancer's listener. The middleware sends its own requests to the balancer's port.
 * These requests carry a marker header, so that they bypass the middleware.
 */
export function withMiddleware(
  balance: RequestListener,
  getMiddleware: () => BalancerMiddleware | undefined,
  getPort: () => number,
): RequestListener {
  const markerHeader = `x-${randomUUID()}`;
  const sendToBalancer: SendToBalancer = ({ method, url, headers, body }) =>
    new Promise((resolve, reject) => {
      const { 'transfer-encoding': _chunked, ...forwardedHeaders } = headers;
      const lengthHeader = body.length > 0 ? { 'content-length': String(body.length) } : {};
      const requestOptions = { host: LOOPBACK, port: getPort(), method, path: url, agent: false };
      httpRequest({ ...requestOptions, headers: { ...forwardedHeaders, ...lengthHeader, [markerHeader]: '1' } }, resolve)
        .on('error', reject)
        .end(body);
    });
  return (request, response) => {
    const isMarked = request.headers[markerHeader] !== undefined;
    delete request.headers[markerHeader];
    const middleware = isMarked ? undefined : getMiddleware();
    const isHandled = middleware?.(request, response, sendToBalancer) === true;
    if (!isHandled) balance(request, response);
  };
}
