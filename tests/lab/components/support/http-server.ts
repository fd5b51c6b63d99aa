import { EventEmitter, once } from 'node:events';
import type { RequestListener } from 'node:http';
import { onTestFinished } from 'vitest';
import { listenOnLoopback } from '../../../../packages/lab/src/components/net/http-server.js';

/** Starts an HTTP server that closes when the test ends. */
export async function httpServer(listener: RequestListener) {
  const { port, close } = await listenOnLoopback(listener);
  onTestFinished(close);
  return { host: '127.0.0.1', port };
}

/** Starts a server that responds with its name and the request's path and headers. */
export function startRequestEchoServer(name: string) {
  return httpServer((request, response) => {
    response.setHeader('content-type', 'application/json').end(JSON.stringify({ name, url: request.url, headers: request.headers }));
  });
}

/** Starts a server that sends the chunk `first`, then waits until the test finishes or aborts the response. */
export async function streamingServer() {
  const events = new EventEmitter();
  const sent = once(events, 'asked');
  const finish = once(events, 'finish');
  const endpoint = await httpServer(async (_request, response) => {
    response.write('first');
    events.emit('asked');
    const [how] = await finish;
    if (how === 'end') response.end(' last');
    else response.destroy();
  });
  return { endpoint, asked: sent, finish: () => events.emit('finish', 'end'), breakOff: () => events.emit('finish', 'break') };
}

/** Returns a loopback endpoint that refuses connections. */
export async function closedEndpoint() {
  const { port, close } = await listenOnLoopback(() => undefined);
  await close();
  return { host: '127.0.0.1', port };
}
