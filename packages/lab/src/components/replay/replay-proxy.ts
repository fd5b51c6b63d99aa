import { request as httpRequest, type ServerResponse } from 'node:http';
import { pipeline } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { attempt, noop, omit } from 'es-toolkit';
import type { Endpoint } from '../net/endpoint.js';
import { bufferRequest, type Passed } from '../net/hop.js';
import type { Interceptor } from '../net/interceptor.js';
import type { ReplayedResponse } from './replay.js';

export interface ProxiedRequest extends Passed {
  readonly json: unknown;
  onClose(listener: () => void): void;
}

/** Returns undefined to pass the request on. */
export type ChooseResponse = (request: ProxiedRequest) => Promise<ReplayedResponse | undefined>;

function passOn(to: Endpoint, { method, url, headers, body }: Passed, response: ServerResponse): void {
  const outgoing = httpRequest({ ...to, method, path: url, headers, agent: false }, (upstream) => {
    response.writeHead(upstream.statusCode ?? 502, omit(upstream.headers, ['connection', 'keep-alive']));
    pipeline(upstream, response, noop);
  });
  // The client must see the connection end as the server ended it. Only a failed system call is a reset or a refusal.
  outgoing.on('error', (error) => ('syscall' in error ? response.socket?.resetAndDestroy() : response.destroy())).end(body);
  response.on('close', () => outgoing.destroy());
}

async function send({ status, headers, body = '', ending }: ReplayedResponse, response: ServerResponse): Promise<void> {
  if (status !== undefined) {
    response.writeHead(status, headers);
    if (ending === undefined) return void response.end(body);
    await new Promise((resolve) => response.write(body, resolve));
  }
  if (ending === 'reset') response.socket?.resetAndDestroy();
  if (ending === 'close') response.socket?.end();
}

export function replayInterceptor(choose: ChooseResponse): Interceptor {
  async function respond(request: Passed, response: ServerResponse, target: () => Endpoint): Promise<void> {
    const [, json] = attempt((): unknown => JSON.parse(request.body.toString()));
    const chosen = (await choose({ ...request, json, onClose: (listener) => response.on('close', listener) })) ?? {};
    if (chosen.delayMs !== undefined) await sleep(chosen.delayMs, undefined, { ref: false });
    if (response.destroyed) return;
    if (chosen.status === undefined && chosen.ending === undefined) passOn(target(), request, response);
    else await send(chosen, response);
  }
  return (request, response, target) => {
    bufferRequest(request)
      .then((read) => respond(read, response, target))
      .catch(() => response.destroy());
  };
}
