import { request as plainRequest } from 'node:http';
import { text } from 'node:stream/consumers';
import { ProxyAgent, request } from 'undici';
import { beforeEach, expect, onTestFinished, test } from 'vitest';
import { z } from 'zod';
import { type OutboundProxy, startOutboundProxy } from '../../../packages/lab/src/components/net/egress.js';
import { startRequestEchoServer } from './support/http-server.js';

const echoSchema = z.object({ name: z.string(), url: z.string(), headers: z.record(z.string(), z.unknown()) });

let egress: OutboundProxy;

beforeEach(async () => {
  egress = await startOutboundProxy({
    node: 'n1',
    hosts: { 'one.internal': await startRequestEchoServer('one'), 'two.internal': await startRequestEchoServer('two') },
  });
  onTestFinished(() => egress.close());
});

/** Sends a request as httpx does through HTTP_PROXY, with the absolute URL in the request line. */
function absoluteForm(address: string): Promise<{ status: number | undefined; body: string }> {
  const { hostname, port } = new URL(egress.url);
  return new Promise((resolve, reject) => {
    const sending = plainRequest({ hostname, port, path: address, headers: { host: new URL(address).host } }, (response) => {
      text(response).then((body) => resolve({ status: response.statusCode, body }), reject);
    });
    sending.on('error', reject).end();
  });
}

/** Sends a request through a CONNECT tunnel, as undici does. */
async function tunnelled(address: string): Promise<{ status: number; body: string }> {
  const dispatcher = new ProxyAgent({ uri: egress.url, proxyTunnel: true });
  try {
    const response = await request(address, { dispatcher });
    return { status: response.statusCode, body: await response.body.text() };
  } finally {
    await dispatcher.destroy();
  }
}

const proxyModes = [
  ['in absolute form', absoluteForm],
  ['through CONNECT', tunnelled],
] as const;

test.each(proxyModes)('a known host is reached %s, through its own wire', async (_way, send) => {
  const { body } = await send('http://two.internal/v1/models?x=1');
  const { name, url, headers } = echoSchema.parse(JSON.parse(body));
  expect({ name, url, host: headers['host'] }).toEqual({ name: 'two', url: '/v1/models?x=1', host: 'two.internal' });
  expect([egress.wire('one.internal').connections, egress.wire('two.internal').connections]).toEqual([0, 1]);
});

test('an unknown host gives 502', async () => {
  expect(await absoluteForm('http://three.internal/')).toEqual({ status: 502, body: 'Bad Gateway: n1 has no link to three.internal\n' });
  await expect(tunnelled('http://three.internal/')).rejects.toThrow(/502/);
  expect(() => egress.wire('three.internal')).toThrow('Please choose one of one.internal, two.internal.');
});

test.each(proxyModes)('a cut wire affects only its own host, %s', async (_way, send) => {
  await egress.wire('one.internal').refuse();
  await expect(send('http://one.internal/')).rejects.toThrow();
  expect((await send('http://two.internal/')).status).toBe(200);
  await egress.wire('one.internal').revert();
  expect((await send('http://one.internal/')).status).toBe(200);
});

test('a host can be redirected to another endpoint', async () => {
  egress.setHost('one.internal', await startRequestEchoServer('other'));
  expect(echoSchema.parse(JSON.parse((await absoluteForm('http://one.internal/')).body)).name).toBe('other');
});
