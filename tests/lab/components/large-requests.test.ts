import { Agent, request } from 'node:http';
import { text } from 'node:stream/consumers';
import { describe, expect, onTestFinished, test } from 'vitest';
import { startBalancer } from '../../../packages/lab/src/components/net/balancer.js';
import { startConcurrencyLimitProxy } from '../../../packages/lab/src/components/net/busy-front.js';
import { startFaultyHttpProxy } from '../../../packages/lab/src/components/net/edge.js';
import { startOutboundProxy } from '../../../packages/lab/src/components/net/egress.js';
import { endpointOf } from '../../../packages/lab/src/components/net/endpoint.js';
import { listenOnLoopback } from '../../../packages/lab/src/components/net/http-server.js';
import { CLOSED_URL } from '../../support/closed-url.js';

const BODY = Buffer.alloc(4_000_000, 'a');
const closed = endpointOf(CLOSED_URL);

async function closing<Server extends { close(): Promise<void> }>(starting: Promise<Server>): Promise<Server> {
  const server = await starting;
  onTestFinished(() => server.close());
  return server;
}

async function serverThat(status?: number) {
  const { port } = await closing(listenOnLoopback((_request, response) => status && response.writeHead(status).end()));
  return { host: '127.0.0.1', port };
}

const balancerOf = (endpoint: typeof closed) => closing(startBalancer({ upstreams: [{ name: 'node', endpoint }] }));

const PROXIES: readonly (readonly [string, number, () => Promise<{ readonly url: string } | { readonly port: number }>])[] = [
  ['the balancer before a dead node', 502, () => balancerOf(closed)],
  ['the balancer before a node that responds early', 403, async () => balancerOf(await serverThat(403))],
  [
    'the balancer without a healthy node',
    503,
    async () => {
      const balancer = await balancerOf(closed);
      await balancer.checkHealth('/');
      return balancer;
    },
  ],
  ['a faulty proxy before a dead node', 502, () => closing(startFaultyHttpProxy(closed, { kind: 'hold' }))],
  [
    'a faulty proxy before a node that responds early',
    403,
    async () => closing(startFaultyHttpProxy(await serverThat(403), { kind: 'hold' })),
  ],
  ['a proxy that gives up', 504, async () => closing(startFaultyHttpProxy(await serverThat(), { kind: 'give-up', afterMs: 1 }))],
  ['a proxy that limits the size', 413, () => closing(startFaultyHttpProxy(closed, { kind: 'small', maxBytes: 1000 }))],
  ['a busy node', 503, () => closing(startConcurrencyLimitProxy(closed, 0))],
  ['the outbound proxy without a link', 502, () => closing(startOutboundProxy({ node: 'node', hosts: {} }))],
];

describe.each([true, false])('a client with large requests and keepAlive %s', (keepAlive) => {
  test.for(PROXIES)('%s returns %i each time', { timeout: 60_000 }, async ([, status, start]) => {
    const proxy = await start();
    const url = 'url' in proxy ? proxy.url : `http://127.0.0.1:${proxy.port}`;
    const agent = new Agent({ keepAlive, maxSockets: 1 });
    onTestFinished(() => agent.destroy());
    const post = () =>
      new Promise((resolve, reject) => {
        request(url, { method: 'POST', agent }, (response) => resolve(text(response).then(() => response.statusCode)))
          .on('error', reject)
          .end(BODY);
      });
    expect([await post(), await post(), await post()]).toEqual([status, status, status]);
  });
});
