import type { IncomingMessage, ServerResponse } from 'node:http';
import type { BalancerMiddleware, SendToBalancer } from './hop.js';
import { badGateway, bufferRequest, relay } from './http-proxy.js';

/**
 * Sends the request, and sends it again if no response has begun after `afterMs`. The client receives the response that comes first.
 * The slower request is not cancelled.
 */
async function respond(request: IncomingMessage, response: ServerResponse, sendToBalancer: SendToBalancer, afterMs: number): Promise<void> {
  const buffered = await bufferRequest(request);
  const first = sendToBalancer(buffered);
  let timer: NodeJS.Timeout | undefined;
  const second = new Promise<IncomingMessage>((resolve, reject) => {
    timer = setTimeout(() => sendToBalancer(buffered).then(resolve, reject), afterMs);
  });
  const fasterResponse = await Promise.any([first, second]);
  clearTimeout(timer);
  // The slower response is read and discarded, so that its connection can close.
  for (const attempt of [first, second]) {
    const discardIfSlower = (attemptResponse: IncomingMessage): void => {
      if (attemptResponse !== fasterResponse) attemptResponse.resume();
    };
    attempt.then(discardIfSlower).catch(() => undefined);
  }
  relay(fasterResponse, response);
}

/**
 * Creates a middleware for the balancer. If a node has not responded to a POST within `afterMs`, the middleware sends the POST again,
 * and the next node receives it. The middleware returns true for the requests that it handles.
 */
export const duplicatingMiddleware =
  (afterMs: number): BalancerMiddleware =>
  (request, response, sendToBalancer) => {
    if (request.method !== 'POST') return false;
    respond(request, response, sendToBalancer, afterMs).catch((error: unknown) => badGateway(response, String(error)));
    return true;
  };
