import { expect, test } from 'vitest';
import { redisRequest } from '../../packages/aisbf-check/src/engine/probes/redis.js';
import { sqlRequest } from '../../packages/aisbf-check/src/engine/probes/sql.js';
import type { ProbeRequest } from '../../packages/aisbf-check/src/model/probe-request.js';
import { Secret } from '../../packages/aisbf-check/src/model/secret.js';
import { checkSending, clusterOf, eventsOf, LIMITS, observationsOf } from '../../packages/aisbf-check/testing/runner/clusters.js';
import { get, node } from '../../packages/aisbf-check/testing/runner/requests.js';
import { fullServer } from './support/full-server.js';

test('an unreachable node gets a few connection attempts, and its other probes get the same outcome', async () => {
  await using full = await fullServer();
  const requests = Array.from({ length: 100 }, (_, index) => get(node(`n${(index % 3) + 1}`), `/thing/${index}`));
  const url = `http://127.0.0.1:${full.port}`;
  const cluster = clusterOf([url, url, url], { limits: { ...LIMITS, connectTimeoutMs: 400 } });
  const events = await eventsOf(cluster, [checkSending('one', requests)]);
  const outcomes = observationsOf(events).map(({ outcome }) => outcome);
  expect(outcomes.map((outcome) => outcome.kind === 'unanswered' && outcome.class)).toEqual(Array(100).fill('connect-timeout'));
  const dialled = outcomes.filter((outcome) => outcome.kind === 'unanswered' && !outcome.message.includes('known unreachable'));
  expect(dialled.length).toBeLessThanOrEqual(3 * LIMITS.perNode);
  expect(events.at(-1)).toMatchObject({ spent: { requests: dialled.length } });
});

test('an unreachable store does not get a connection attempt for every probe', async () => {
  await using full = await fullServer();
  const requests: ProbeRequest[] = Array.from({ length: 20 }, (_, nth) => sqlRequest({ title: 'it', sql: 'SELECT 1', nth }));
  const cluster = clusterOf([], {
    limits: { ...LIMITS, storeTimeoutMs: 400 },
    mysql: { url: new Secret('URL', `mysql://a:b@127.0.0.1:${full.port}/x`) },
    redis: { url: new Secret('R', `redis://127.0.0.1:${full.port}`), cachePrefix: 'a', responsePrefix: 'b', maxTtlSeconds: 1 },
  });
  const checks = [checkSending('one', [...requests, redisRequest({ name: 'ttl', key: 'k' })])];
  const outcomes = observationsOf(await eventsOf(cluster, checks)).map(({ outcome }) => outcome);
  expect(outcomes.map((outcome) => outcome.kind === 'unanswered' && outcome.class)).toEqual(Array(21).fill('store-timeout'));
  const known = outcomes.filter((outcome) => outcome.kind === 'unanswered' && outcome.message.includes('known unreachable'));
  expect(known.length).toBeGreaterThanOrEqual(17);
});
