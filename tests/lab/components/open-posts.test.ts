import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import { expect, onTestFinished, test } from 'vitest';
import { portOf } from '../../../packages/fake-aisbf/src/net/port-hold.js';
import { startTcpFaultProxy } from '../../../packages/lab/src/components/net/wire.js';

async function sendThroughWire(init: RequestInit) {
  const arrived = Promise.withResolvers<ServerResponse>();
  const server = createServer((_request, response) => arrived.resolve(response));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const wire = await startTcpFaultProxy({ name: 'test', to: { host: '127.0.0.1', port: portOf(server.address()) } });
  onTestFinished(() => wire.close().then(() => void server.close()));
  const reply = fetch(`http://127.0.0.1:${wire.port}/`, init);
  return { openPosts: wire.openPosts, reply, response: await arrived.promise };
}

test.for([
  ['POST', 1],
  ['GET', 0],
] as const)('a wire counts a waiting %s as %i, and a finished one as 0', async ([method, count]) => {
  const { openPosts, reply, response } = await sendThroughWire({ method });
  expect(openPosts.count).toBe(count);
  response.end('done');
  await (await reply).text();
  expect(openPosts.count).toBe(0);
});

test('a stream counts until its last chunk', async () => {
  const { openPosts, reply, response } = await sendThroughWire({ method: 'POST' });
  response.write('first');
  const stream = await reply;
  expect(openPosts.count).toBe(1);
  response.end('last');
  await stream.text();
  expect(openPosts.count).toBe(0);
});

test('a request whose client has left counts until the count is cleared', async () => {
  const client = new AbortController();
  const { openPosts, reply, response } = await sendThroughWire({ method: 'POST', signal: client.signal });
  client.abort();
  await Promise.allSettled([reply, once(response, 'close')]);
  expect(openPosts.count).toBe(1);
  openPosts.clear();
  expect(openPosts.count).toBe(0);
});
