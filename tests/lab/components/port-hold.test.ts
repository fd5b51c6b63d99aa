import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { holdPort } from '../../../packages/fake-aisbf/src/net/port-hold.js';
import { tcpClient } from './support/tcp-client.js';

test('a held port refuses connections, allows an explicit listen, and stays reserved afterwards', async () => {
  const hold = await holdPort();
  onTestFinished(() => hold.release());
  const refused = await tcpClient(hold.port);
  expect(refused.error()).toBe('ECONNREFUSED');

  const server = createServer((socket) => socket.end('hi'));
  server.listen(hold.port, '127.0.0.1');
  await once(server, 'listening');
  const served = await tcpClient(hold.port);
  await served.closed;
  expect(served.received()).toBe('hi');
  server.close();

  const again = await tcpClient(hold.port);
  expect(again.error()).toBe('ECONNREFUSED');
});

test('avoids the lowest ephemeral ports, which Docker publishes in order even if they are held', async () => {
  const lowest = Number.parseInt(await readFile('/proc/sys/net/ipv4/ip_local_port_range', 'utf8'), 10);
  const holds = await Promise.all(Array.from({ length: 100 }, () => holdPort()));
  onTestFinished(() => {
    for (const hold of holds) hold.release();
  });
  expect(Math.min(...holds.map((hold) => hold.port))).toBeGreaterThan(lowest + 4_000);
});

test('a port in use cannot be held', async () => {
  const server = createServer();
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close());
  const address = server.address();
  const port = typeof address === 'object' && address !== null ? address.port : 0;
  await expect(holdPort(port)).rejects.toThrow(`Failed to hold port ${port}: it is in use.`);
});

test('waits for a port that is briefly in use', async () => {
  const server = createServer();
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  const port = typeof address === 'object' && address !== null ? address.port : 0;
  const holding = holdPort(port);
  setTimeout(() => server.close(), 100);
  const hold = await holding;
  onTestFinished(() => hold.release());
  expect(hold.port).toBe(port);
});
