import type { IncomingMessage, ServerResponse } from 'node:http';
import { pipeline } from 'node:stream';
import { bufferRequest, type Hop, type SendOn } from './hop.js';
import { badGateway } from './http-proxy.js';

/** Sends the faster of the 2 responses to the client and discards the other. Both requests are still executed. */
async function respond(request: IncomingMessage, response: ServerResponse, sendToBalancer: SendOn, afterMs: number): Promise<void> {
  const buffered = await bufferRequest(request);
  const first = sendToBalancer(buffered);
  let timer: NodeJS.Timeout | undefined;
  const second = new Promise<IncomingMessage>((resolve, reject) => {
    timer = setTimeout(() => sendToBalancer(buffered).then(resolve, reject), afterMs);
  });
  const received = await Promise.any([first, second]);
  clearTimeout(timer);
  for (const other of [first, second]) {
    other.then((late) => (late === received ? undefined : late.resume())).catch(() => undefined);
  }
  const { connection: _connection, 'keep-alive': _keepAlive, ...headers } = received.headers;
  response.writeHead(received.statusCode ?? 502, headers);
  pipeline(received, response, () => undefined);
}

/** A balancer middleware that duplicates a POST to the next node if the first has not responded within `afterMs`. */
export const repeatingHop =
  (afterMs: number): Hop =>
  (request, response, sendToBalancer) => {
    if (request.method !== 'POST') return false;
    respond(request, response, sendToBalancer, afterMs).catch((error: unknown) => badGateway(response, String(error)));
    return true;
  };
