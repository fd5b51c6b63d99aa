import { connect } from 'node:net';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Cluster } from '../../packages/aisbf-check/src/cluster-file/cluster.js';
import { redisRequest } from '../../packages/aisbf-check/src/engine/probes/redis.js';
import { sqlRequest } from '../../packages/aisbf-check/src/engine/probes/sql.js';
import type { Outcome } from '../../packages/aisbf-check/src/model/observation.js';
import type { ProbeRequest } from '../../packages/aisbf-check/src/model/probe-request.js';
import { Secret } from '../../packages/aisbf-check/src/model/secret.js';
import { RedisProbe } from '../../packages/aisbf-check/src/runner/transports/stores/redis-probe.js';
import { clusterOf, LIMITS, outcomesOf } from '../../packages/aisbf-check/testing/runner/clusters.js';
import { rawServer, tcpServer } from './support/servers.js';
import { type Stores, startStores } from './support/stores.js';

let stores: Stores;
beforeAll(async () => {
  stores = await startStores();
});
afterAll(async () => {
  await stores?.[Symbol.asyncDispose]();
});

const clusterHere = (changes: Partial<Cluster> = {}): Cluster =>
  clusterOf([], { mysql: stores.mysqlTarget, redis: stores.redisTarget, ...changes });

async function send(request: ProbeRequest, changes: Partial<Cluster> = {}): Promise<Outcome | undefined> {
  return (await outcomesOf(clusterHere(changes), [request])).get(request.key);
}

const sql = (text: string, params: Parameters<typeof sqlRequest>[0]['params'] = []) => sqlRequest({ title: 'it', sql: text, params });

test('rows come as strings, numbers and nulls', async () => {
  const outcome = await send(
    sql("SELECT 1 AS one, 9007199254740993 AS big, CAST('2024-05-06 07:08:09' AS DATETIME) AS day, NULL AS nothing, ? AS given", ['x']),
  );
  expect(outcome).toMatchObject({
    answer: { rows: [{ one: 1, big: '9007199254740993', day: '2024-05-06 07:08:09', nothing: null, given: 'x' }] },
  });
});

test('the reading session cannot write, although its account may', async () => {
  const outcome = await send(sql("INSERT INTO tokens (token) VALUES ('x')"));
  expect(outcome).toMatchObject({ kind: 'unanswered', class: 'store-error', message: expect.stringMatching(/READ ONLY/i) });
  expect(await stores.mariadb.root("SELECT * FROM shop.tokens WHERE token = 'x'")).toEqual([]);
});

test('the writing account is for brackets only', async () => {
  const request = sqlRequest({ title: 'it', sql: "INSERT INTO tokens (token) VALUES ('y')", account: 'write', effect: 'mutates' });
  expect(await send(request, { allow: ['mutates'] })).toMatchObject({ kind: 'withheld', because: 'need-missing' });
});

test('a wrong password is store-rejected, and the password is nowhere in the message', async () => {
  const { host, port } = stores.mariadb.endpoint;
  const url = new Secret('URL', `mysql://tester:not-the-password@${host}:${port}/shop`);
  const outcome = await send(sql('SELECT 1'), { mysql: { url } });
  expect(outcome).toMatchObject({ kind: 'unanswered', class: 'store-rejected' });
  expect(JSON.stringify(outcome)).not.toContain('not-the-password');
});

test('a missing table is store-error', async () => {
  expect(await send(sql('SELECT * FROM nothing_here'))).toMatchObject({
    class: 'store-error',
    message: expect.stringContaining('nothing_here'),
  });
});

test('a slow statement is store-timeout', async () => {
  const limits = { ...LIMITS, storeTimeoutMs: 200 };
  expect(await send(sql('SELECT SLEEP(30)'), { limits })).toMatchObject({ kind: 'unanswered', class: 'store-timeout' });
});

test('a store that refuses connections is distinguished from one that hangs', async () => {
  const refused = { url: new Secret('URL', 'mysql://a:b@127.0.0.1:1/shop') };
  expect(await send(sql('SELECT 1'), { mysql: refused })).toMatchObject({ class: 'store-refused' });
  await using silent = await rawServer(() => undefined);
  const limits = { ...LIMITS, storeTimeoutMs: 2_000 };
  const mysql = { url: new Secret('URL', `mysql://a:b@127.0.0.1:${silent.port}/shop`) };
  expect(await send(sql('SELECT 1'), { mysql, limits })).toMatchObject({ class: 'store-timeout' });
  const ttl = redisRequest({ name: 'ttl', key: 'k' });
  const at = (port: number): Partial<Cluster> => ({
    redis: { ...stores.redisTarget, url: new Secret('R', `redis://127.0.0.1:${port}`) },
    limits,
  });
  expect(await send(ttl, at(1))).toMatchObject({ class: 'store-refused' });
  expect(await send(ttl, at(silent.port))).toMatchObject({ class: 'store-timeout' });
});

/** Sends a request to a store, through a relay that leaves this many first connections unanswered. */
async function sendAfterStalls(store: 'mysql' | 'redis', request: ProbeRequest, stalls: number) {
  let opened = 0;
  await using front = await tcpServer((socket) => {
    opened += 1;
    if (opened <= stalls) return;
    const server = connect(store === 'mysql' ? stores.mariadb.endpoint : stores.redis.endpoint);
    server.on('error', () => socket.destroy());
    socket.on('close', () => server.destroy());
    socket.pipe(server).pipe(socket);
  });
  const target = store === 'mysql' ? stores.mysqlTarget : stores.redisTarget;
  const url = Object.assign(new URL(target.url.reveal()), { host: `127.0.0.1:${front.port}` });
  const changes = { [store]: { ...target, url: new Secret('URL', url.href) }, limits: { ...LIMITS, storeTimeoutMs: 2_000 } };
  const outcome = await send(request, changes);
  return { outcome, opened };
}

test.concurrent.each([
  ['mysql', 'a statement', sql('SELECT 1')],
  ['redis', 'a read', redisRequest({ name: 'ttl', key: 'k' })],
  ['redis', 'a watch', redisRequest({ name: 'watch' })],
] as const)('%s replies to %s after one stalled connection, and is unreachable after two', async (store, _, request) => {
  const [once, twice] = await Promise.all([sendAfterStalls(store, request, 1), sendAfterStalls(store, request, 2)]);
  expect(once).toMatchObject({ outcome: { kind: 'answered' }, opened: 2 });
  expect(twice).toMatchObject({ outcome: { class: 'store-timeout' }, opened: 2 });
});

test('an undeclared store is not probed', async () => {
  const { mysql: _mysql, redis: _redis, ...bare } = clusterHere();
  const requests = [sql('SELECT 1'), redisRequest({ name: 'ttl', key: 'k' })];
  const outcomes = await outcomesOf(bare, requests);
  expect([...outcomes.values()].map((outcome) => outcome.kind === 'withheld' && outcome.because)).toEqual(['need-missing', 'need-missing']);
});

test('Redis: reads key lifetimes, names by pattern, and counts by prefix', async () => {
  await stores.redis.command('SET', 'p:response:1', 'v', 'EX', '100');
  await stores.redis.command('SET', 'p:aisbf:x', 'v');
  await stores.redis.command('SET', 'other:things:9', 'v');
  const ttl = await send(redisRequest({ name: 'ttl', key: 'p:response:1' }));
  expect(ttl?.kind === 'answered' && ttl.answer.kind === 'redis' && ttl.answer.ttl).toBeGreaterThan(0);
  expect(await send(redisRequest({ name: 'ttl', key: 'p:aisbf:x' }))).toMatchObject({ answer: { ttl: -1 } });
  expect(await send(redisRequest({ name: 'ttl', key: 'absent' }))).toMatchObject({ answer: { ttl: -2 } });
  expect(await send(redisRequest({ name: 'scan', pattern: 'p:*' }))).toMatchObject({
    answer: { keys: ['p:aisbf:x', 'p:response:1'], truncated: false },
  });
  const counted = await send(redisRequest({ name: 'count-by-prefix', prefixes: ['p:', 'p:response:'] }));
  expect(counted).toMatchObject({ answer: { counts: { 'p:': 1, 'p:response:': 1, 'other:things:': 1 } } });
});

test('a Redis connection that is closed under a command is opened again', async () => {
  let opened = 0;
  // Closes each connection at its second command, as a server does with an idle one.
  await using front = await tcpServer((socket) => {
    opened += 1;
    const redis = connect(stores.redis.endpoint);
    redis.pipe(socket);
    socket.once('data', (first) => {
      redis.write(first);
      socket.once('data', () => socket.destroy());
    });
    socket.on('close', () => redis.destroy());
  });
  const redis = { ...stores.redisTarget, url: new Secret('REDIS_URL', `redis://127.0.0.1:${front.port}`) };
  const probe = new RedisProbe(clusterHere({ redis }));
  const ttl = redisRequest({ name: 'ttl', key: 'absent' });
  for (const _ of [1, 2, 3]) expect(await probe.send(ttl)).toMatchObject({ kind: 'answered', answer: { ttl: -2 } });
  expect(opened).toBe(3);
  await probe.close();
});

test('Redis: the idle time of a key, and none of an absent one', async () => {
  await stores.redis.command('SET', 'p:aisbf:x', 'v');
  expect(await send(redisRequest({ name: 'idle', key: 'p:aisbf:x' }))).toMatchObject({ answer: { idleSeconds: expect.any(Number) } });
  expect(await send(redisRequest({ name: 'idle', key: 'absent' }))).toEqual({ kind: 'answered', answer: { kind: 'redis' } });
});

test('a key scan stops at its limit and says so', async () => {
  await Promise.all(Array.from({ length: 300 }, (_, index) => stores.redis.command('SET', `many:${index}`, 'v')));
  const limits = { ...LIMITS, maxScannedKeys: 50 };
  expect(await send(redisRequest({ name: 'count-by-prefix', prefixes: [] }), { limits })).toMatchObject({ answer: { truncated: true } });
});
