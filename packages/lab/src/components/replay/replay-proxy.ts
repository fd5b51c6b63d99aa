import type { ServerResponse } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { attempt } from 'es-toolkit';
import type { Endpoint } from '../net/endpoint.js';
import { afterRequest, type Passed, relay, sendUpstream } from '../net/http-proxy.js';
import type { Interceptor } from '../net/interceptor.js';
import type { ReplayedResponse } from './replay.js';

export interface ProxiedRequest extends Passed {
  readonly json: unknown;
  onClose(listener: () => void): void;
}

/** Returns undefined to pass the request on. */
export type ChooseResponse = (request: ProxiedRequest) => Promise<ReplayedResponse | undefined>;

function passOn(to: Endpoint, request: Passed, response: ServerResponse): Promise<unknown> {
  return sendUpstream(to, request, response).then(
    (upstream) => relay(upstream, response),
    // The client must see the connection end as the server ended it. Only a failed system call is a reset or a refusal.
    (error: Error) => ('syscall' in error ? response.socket?.resetAndDestroy() : response.destroy()),
  );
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
    if (chosen.status === undefined && chosen.ending === undefined) await passOn(target(), request, response);
    else await send(chosen, response);
  }
  return (_request, response, target) => afterRequest(response, (request) => respond(request, response, target));
}
