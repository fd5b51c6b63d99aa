import { expect, test } from 'vitest';
import { checkSending, clusterOf, eventsOf, observationsOf } from '../../packages/aisbf-check/testing/runner/clusters.js';
import { get, node } from '../../packages/aisbf-check/testing/runner/requests.js';
import { httpServer } from './support/servers.js';

test('every request has its own traceparent within one trace, and its observation records it', async () => {
  await using server = await httpServer((_request, response) => response.end('{}'));
  const requests = Array.from({ length: 20 }, (_, nth) => get(node('n1'), `/${nth}`));
  const observations = observationsOf(await eventsOf(clusterOf([server.url]), [checkSending('asking', requests)]));
  const sent = new Map(server.requests.map(({ url, headers }) => [url, String(headers['traceparent'])]));
  expect(sent.size).toBe(20);
  for (const { question: request, traceparent } of observations) {
    expect(traceparent).toMatch(/^00-[0-9a-f]{32}-[0-9a-f]{16}-01$/);
    expect(request.kind === 'http' && sent.get(request.path)).toBe(traceparent);
  }
  const parts = [...sent.values()].map((value) => value.split('-'));
  expect(new Set(parts.map(([, trace]) => trace)).size).toBe(1);
  expect(new Set(parts.map(([, , span]) => span)).size).toBe(20);
});

test('a skipped request has no traceparent', async () => {
  await using server = await httpServer((_request, response) => response.end('{}'));
  const events = await eventsOf(clusterOf([server.url], { budget: { requests: 0 } }), [checkSending('asking', [get(node('n1'), '/')])]);
  expect(observationsOf(events).map(({ traceparent }) => traceparent)).toEqual([undefined]);
});
