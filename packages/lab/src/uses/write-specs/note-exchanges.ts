import type { IncomingMessage, ServerResponse } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Endpoint } from '../../components/net/endpoint.js';
import { afterRequest, type Passed, relayHead, sendUpstream } from '../../components/net/http-proxy.js';
import type { Lab } from '../../model/lab.js';

/** A request of the application, with the lab's whole response. */
export interface Exchange {
  readonly request: Passed;
  readonly status: number;
  readonly contentType: string;
  readonly body: string;
}

/** How long a response may still take after the application has ended. */
const LAST_RESPONSE_WAIT_MS = 5000;

const isOfChecker = ({ headers }: Passed): boolean =>
  headers['x-aisbf-check'] !== undefined || headers['user-agent']?.startsWith('aisbf-check/') === true;

/** Many clients hang up before the last event of a stream. Reading on keeps the result from depending on that race. */
async function relayWhole(upstream: IncomingMessage, response: ServerResponse): Promise<string> {
  relayHead(upstream, response);
  const chunks: Buffer[] = [];
  for await (const chunk of upstream) {
    chunks.push(chunk);
    response.write(chunk);
  }
  response.end();
  return Buffer.concat(chunks).toString();
}

/**
 * Notes every POST that reaches the balancer or a node from now on, except those of aisbf-check.
 * @returns a function that gives the exchanges so far
 */
export async function noteExchanges(lab: Lab): Promise<() => Promise<readonly Exchange[]>> {
  const exchanges: Exchange[] = [];
  const started: Promise<void>[] = [];
  async function forward(to: Endpoint, request: Passed, response: ServerResponse): Promise<void> {
    const upstream = await sendUpstream(to, request);
    const body = await relayWhole(upstream, response);
    if (request.method !== 'POST' || isOfChecker(request)) return;
    exchanges.push({ request, status: upstream.statusCode ?? 0, contentType: upstream.headers['content-type'] ?? '', body });
  }
  for (const wire of [lab.internals.entry, ...lab.nodes.map(({ wires }) => wires.client)]) {
    await wire.intercept((_request, response, target) =>
      afterRequest(response, (request) => {
        const forwarding = forward(target(), request, response);
        started.push(forwarding);
        return forwarding;
      }),
    );
  }
  return async () => {
    await Promise.race([Promise.allSettled(started), sleep(LAST_RESPONSE_WAIT_MS, undefined, { ref: false })]);
    return [...exchanges];
  };
}
