import { createServer } from 'node:http';
import { Agent, request } from 'undici';
import { expect, onTestFinished, test } from 'vitest';
import { z } from 'zod';
import { type BalancerOptions, startBalancer } from '../../../packages/lab/src/components/net/balancer.js';
import { closedEndpoint, startRequestEchoServer, streamingServer } from './support/http-server.js';

const echoSchema = z.object({ name: z.string(), url: z.string(), headers: z.record(z.string(), z.unknown()) });

async function balancerOver(options: BalancerOptions) {
  const balancer = await startBalancer(options);
  onTestFinished(() => balancer.close());
  return balancer;
}

async function send(url: string, headers: Record<string, string> = {}) {
  const response = await request(url, { headers });
  const text = await response.body.text();
  return { status: response.statusCode, headers: response.headers, text };
}

test('uses strict round robin, and names the upstream in a header', async () => {
  const upstreams = await Promise.all(['a', 'b', 'c'].map(async (name) => ({ name, endpoint: await startRequestEchoServer(name) })));
  const balancer = await balancerOver({ upstreams, header: 'x-test-upstream' });
  const responses = [];
  for (const turn of [1, 2, 3, 4, 5, 6]) responses.push(await send(`${balancer.url}/path?turn=${turn}`));
  expect(responses.map(({ text }) => echoSchema.parse(JSON.parse(text)).name)).toEqual(['a', 'b', 'c', 'a', 'b', 'c']);
  expect(responses.map(({ headers }) => headers['x-test-upstream'])).toEqual(['a', 'b', 'c', 'a', 'b', 'c']);
  expect(echoSchema.parse(JSON.parse(responses[0]?.text ?? '')).url).toBe('/path?turn=1');
});

test('responds 502 with the name of an unreachable upstream, and tries no other', async () => {
  const balancer = await balancerOver({
    upstreams: [
      { name: 'dead', endpoint: await closedEndpoint() },
      { name: 'alive', endpoint: await startRequestEchoServer('alive') },
    ],
    header: 'x-test-upstream',
  });
  const responses = [await send(balancer.url), await send(balancer.url), await send(balancer.url)];
  expect(responses.map(({ status, headers }) => [status, headers['x-test-upstream']])).toEqual([
    [502, 'dead'],
    [200, 'alive'],
    [502, 'dead'],
  ]);
});

test('applies settings while it runs, and revert restores the original ones', async () => {
  const one = { name: 'one', endpoint: await startRequestEchoServer('one') };
  const two = { name: 'two', endpoint: await startRequestEchoServer('two') };
  const balancer = await balancerOver({ upstreams: [one], header: 'x-test-upstream' });
  balancer.setUpstreams([two]);
  balancer.setHeader(undefined);
  balancer.dropRequestHeader('Authorization');
  const changed = await send(balancer.url, { authorization: 'Bearer x', 'x-kept': 'y' });
  expect(changed.headers['x-test-upstream']).toBeUndefined();
  expect(echoSchema.parse(JSON.parse(changed.text))).toMatchObject({ name: 'two', headers: { 'x-kept': 'y' } });
  expect(echoSchema.parse(JSON.parse(changed.text)).headers).not.toHaveProperty('authorization');

  balancer.revert();
  const reverted = await send(balancer.url, { authorization: 'Bearer x' });
  expect(reverted.headers['x-test-upstream']).toBe('one');
  expect(echoSchema.parse(JSON.parse(reverted.text))).toMatchObject({ name: 'one', headers: { authorization: 'Bearer x' } });
});

test('responds 502 if it has no upstreams', async () => {
  const balancer = await balancerOver({ upstreams: [] });
  expect(await send(balancer.url)).toMatchObject({ status: 502, text: 'Bad Gateway: no upstream\n' });
});

test('forwards a stream chunk by chunk', async () => {
  const upstream = await streamingServer();
  const balancer = await balancerOver({ upstreams: [{ name: 'a', endpoint: upstream.endpoint }] });
  const response = await request(balancer.url);
  const chunks = response.body[Symbol.asyncIterator]();
  // The upstream has not finished, so this chunk arrives only if the balancer does not buffer.
  expect(String((await chunks.next()).value)).toBe('first');
  upstream.finish();
  expect(String((await chunks.next()).value)).toBe(' last');
});

test('with buffering, sends nothing until the upstream has finished', async () => {
  const upstream = await streamingServer();
  const balancer = await balancerOver({ upstreams: [{ name: 'a', endpoint: upstream.endpoint }], header: 'x-test-upstream' });
  balancer.bufferResponses(true);
  let hasResponded = false;
  const pending = request(balancer.url).then((response) => {
    hasResponded = true;
    return response;
  });
  await upstream.asked;
  // An unbuffered response would have arrived by the end of this round trip to the same upstream.
  const direct = await request(`http://127.0.0.1:${upstream.endpoint.port}`);
  await direct.body[Symbol.asyncIterator]().next();
  expect(hasResponded).toBe(false);
  upstream.finish();
  const response = await pending;
  expect(response.headers).toMatchObject({ 'content-length': '10', 'x-test-upstream': 'a' });
  expect(await response.body.text()).toBe('first last');
});

test.each([false, true])('aborts the response to the client if the upstream aborts (buffered: %s)', async (isBuffered) => {
  const upstream = await streamingServer();
  const balancer = await balancerOver({ upstreams: [{ name: 'a', endpoint: upstream.endpoint }] });
  balancer.bufferResponses(isBuffered);
  const sending = request(balancer.url).then((response) => response.body.text());
  await upstream.asked;
  upstream.breakOff();
  await expect(sending).rejects.toThrow();
});

test('keeps client connections alive', async () => {
  const balancer = await balancerOver({ upstreams: [{ name: 'a', endpoint: await startRequestEchoServer('a') }] });
  let connections = 0;
  const dispatcher = new Agent({ connections: 1 }).on('connect', () => {
    connections += 1;
  });
  onTestFinished(() => dispatcher.close());
  for (const _ of [1, 2, 3]) await (await request(balancer.url, { dispatcher })).body.text();
  expect(connections).toBe(1);
});

test('ejects no upstream after health checks are turned off, even if one was in flight', async () => {
  const held: (() => void)[] = [];
  let arrived: () => void = () => undefined;
  const sent = new Promise<void>((resolve) => {
    arrived = resolve;
  });
  const server = createServer((request, response) => {
    if (request.url !== '/health') {
      response.end('ok');
      return;
    }
    held.push(() => response.writeHead(401).end());
    arrived();
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  const { port } = z.object({ port: z.number() }).parse(server.address());
  const balancer = await balancerOver({ upstreams: [{ name: 'one', endpoint: { host: '127.0.0.1', port } }] });
  const checking = balancer.checkHealth('/health');
  await sent;
  await balancer.checkHealth(undefined);
  for (const response of held) response();
  await checking;
  expect((await send(balancer.url)).status).toBe(200);
});
