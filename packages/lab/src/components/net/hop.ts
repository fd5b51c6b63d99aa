import { randomUUID } from 'node:crypto';
import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http';
import { LOOPBACK } from 'fake-aisbf/net';
import { type Passed, sendUpstream } from './http-proxy.js';

/** Sends a request through the normal load balancing. Rejects if the connection breaks before the response begins. */
export type SendToBalancer = (request: Passed) => Promise<IncomingMessage>;

/** A middleware of the lab's balancer. It returns true if it handles the request, or false to pass it on unread. */
export type BalancerMiddleware = (request: IncomingMessage, response: ServerResponse, sendToBalancer: SendToBalancer) => boolean;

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
  const sendPast = (index: number, request: Passed): Promise<IncomingMessage> =>
    sendUpstream({ host: LOOPBACK, port: getPort() }, { ...request, headers: { ...request.headers, [markerHeader]: String(index) } });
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
