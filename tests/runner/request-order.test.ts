import { expect, test } from 'vitest';
import type { HttpRequest } from '../../packages/aisbf-check/src/model/probe-request.js';
import { checkSending, clusterOf, eventsOf, LIMITS, observationsOf } from '../../packages/aisbf-check/testing/runner/clusters.js';
import { get, node } from '../../packages/aisbf-check/testing/runner/requests.js';
import { httpServer } from './support/servers.js';

const numbered = Array.from({ length: 24 }, (_, nth): HttpRequest => ({ ...get(node('n1'), `/${nth}`), fresh: true, inTurn: true }));
const pathsOf = (requests: readonly HttpRequest[]): readonly string[] => requests.map(({ path }) => path);

test('ordered requests arrive one by one, in the order that the check gave', async () => {
  let underWay = 0;
  let most = 0;
  await using server = await httpServer((_request, response) => {
    underWay += 1;
    most = Math.max(most, underWay);
    setImmediate(() => {
      underWay -= 1;
      response.end('{}');
    });
  });
  await eventsOf(clusterOf([server.url]), [checkSending('one', numbered)]);
  expect(server.requests.map(({ url }) => url)).toEqual(pathsOf(numbered));
  expect(most).toBe(1);
});

test('an ordered request that hangs does not block the others, which keep their order', async () => {
  const silent = '/1';
  await using server = await httpServer((request, response) => {
    if (request.url !== silent) response.end('{}');
  });
  const cluster = clusterOf([server.url], { limits: { ...LIMITS, requestTimeoutMs: 3_000 } });
  const observations = observationsOf(await eventsOf(cluster, [checkSending('one', numbered)]));
  expect(server.requests.map(({ url }) => url)).toEqual(pathsOf(numbered));
  const lost = observations.filter(({ outcome }) => outcome.kind !== 'answered').map(({ question: request }) => request.key);
  expect(lost).toEqual(numbered.filter(({ path }) => path === silent).map(({ key }) => key));
  const sent = observations.toSorted((a, b) => a.atMs - b.atMs);
  expect(sent.findIndex(({ question: request }) => request.key === lost[0])).toBe(1);
});
