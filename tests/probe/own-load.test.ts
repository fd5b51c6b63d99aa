import type { ServerResponse } from 'node:http';
import { expect, test } from 'vitest';
import { checkSending, clusterOf, eventsOf, LIMITS, observationsOf } from '../../packages/aisbf-check/testing/probe/clusters.js';
import { get, node } from '../../packages/aisbf-check/testing/probe/requests.js';
import { httpServer } from './support/servers.js';

const listings = ['/api/models', '/v1/models'].map((path) => get(node('n1'), path));

test('a gateway error beside another expensive request is repeated alone', async () => {
  const waiting: ServerResponse[] = [];
  await using server = await httpServer((_, response) => {
    waiting.push(response);
    if (waiting.length === 2) for (const crowded of waiting) crowded.writeHead(502).end();
    if (waiting.length > 2) response.end('{}');
  });
  const cluster = clusterOf([server.url], { limits: { ...LIMITS, perNode: 8 } });
  const repeated = { outcome: { answer: { status: 200 } }, isRepeatAlone: true };
  expect(observationsOf(await eventsOf(cluster, [checkSending('listings', listings)]))).toMatchObject([repeated, repeated]);
});

test('a gateway error of a request that was alone stands', async () => {
  const statuses = [502];
  await using server = await httpServer((_, response) => response.writeHead(statuses.pop() ?? 200).end('{}'));
  const observations = observationsOf(await eventsOf(clusterOf([server.url]), [checkSending('listings', listings)]));
  expect(observations).toMatchObject([502, 200].map((status) => ({ outcome: { answer: { status } } })));
});

test('expensive requests in a row use one connection', async () => {
  const ports = new Set<number | undefined>();
  await using server = await httpServer(({ socket }, response) => {
    ports.add(socket.remotePort);
    response.end('{}');
  });
  await eventsOf(clusterOf([server.url]), [checkSending('listings', listings)]);
  expect([server.requests.length, ports.size]).toEqual([2, 1]);
});

test('after a time-out, the next request waits until the node responds again', async () => {
  await using server = await httpServer(({ url }, response) => url === '/slow/models' || response.end('{}'));
  const slow = get(node('n1'), '/slow/models', { step: { timeoutMs: 2000 } });
  await eventsOf(clusterOf([server.url]), [checkSending('listings', listings.toSpliced(1, 0, slow))]);
  expect(server.requests.map(({ url }) => url)).toEqual(['/api/models', '/slow/models', '/', '/v1/models']);
});
