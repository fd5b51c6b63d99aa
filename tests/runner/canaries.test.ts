import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { redisHealth } from '../../packages/aisbf-check/src/checks/watch/redis-health/check.js';
import type { Cluster } from '../../packages/aisbf-check/src/cluster-file/cluster.js';
import { observe } from '../../packages/aisbf-check/src/engine/judging.js';
import { bracketRequest } from '../../packages/aisbf-check/src/engine/probes/bracket.js';
import { redisRequest } from '../../packages/aisbf-check/src/engine/probes/redis.js';
import { sqlRequest } from '../../packages/aisbf-check/src/engine/probes/sql.js';
import type { BracketResponse, Outcome } from '../../packages/aisbf-check/src/model/observation.js';
import type { BracketRequest, HttpRequest, ProbeRequest } from '../../packages/aisbf-check/src/model/probe-request.js';
import type { TestDataEvent } from '../../packages/aisbf-check/src/model/test-data.js';
import { renderTerminal } from '../../packages/aisbf-check/src/report/terminal.js';
import { runChecks } from '../../packages/aisbf-check/src/run/run-checks.js';
import { sendBatch } from '../../packages/aisbf-check/src/runner/scheduler/send-batch.js';
import { Session } from '../../packages/aisbf-check/src/runner/session.js';
import {
  checkSending,
  clusterOf,
  eventsOf,
  LIMITS,
  observationsOf,
  outcomesOf,
} from '../../packages/aisbf-check/testing/runner/clusters.js';
import { chat, completion, get, node } from '../../packages/aisbf-check/testing/runner/requests.js';
import { httpServer } from './support/servers.js';
import { type Stores, startStores } from './support/stores.js';

let stores: Stores;
beforeAll(async () => {
  stores = await startStores();
});
afterAll(async () => {
  await stores?.[Symbol.asyncDispose]();
});

const clusterAt = (url: string, changes: Partial<Cluster> = {}): Cluster =>
  clusterOf([url], { mysql: stores.mysqlTarget, redis: stores.redisTarget, allow: ['mutates', 'spends'], ...changes });

const mutate = (title: string, sql: string, ephemeral?: string) =>
  sqlRequest({ title, sql, params: ephemeral ? [{ ephemeral }] : [], account: 'write', effect: 'mutates' });
const putRow = mutate('put', 'INSERT INTO tokens (token) VALUES (?)', 'row');
const takeRow = mutate('take', 'DELETE FROM tokens WHERE token = ?', 'row');
const rowsLeft = async (): Promise<number> => (await stores.mariadb.root('SELECT id FROM shop.tokens')).length;

const bracketOf = (stimuli: readonly HttpRequest[], changes: Partial<BracketRequest> = {}): BracketRequest => ({
  ...bracketRequest({ title: 'bracket', effect: 'mutates', setup: [putRow], stimuli, teardown: [takeRow] }),
  ...changes,
});

function responseOf(outcome: Outcome | undefined): BracketResponse {
  if (outcome?.kind !== 'answered' || outcome.answer.kind !== 'bracket') throw new Error(`no bracket's answer: ${JSON.stringify(outcome)}`);
  return outcome.answer;
}

test('the token inserted into the database is the one that is sent, and is deleted afterwards', async () => {
  let known: number | undefined;
  await using server = await httpServer(async (request, response) => {
    const token = request.headers.authorization?.replace('Bearer ', '') ?? '';
    known = (await stores.mariadb.root('SELECT id FROM shop.tokens WHERE token = ?', [token])).length;
    response.end(JSON.stringify({ echo: token }));
  });
  const stimulus = get(node('n1'), '/health', { bearer: { kind: 'ephemeral', name: 'row' }, effect: 'read' });
  const there = sqlRequest({ title: 'there', sql: 'SELECT COUNT(*) AS n FROM tokens', account: 'write' });
  const bracket = bracketOf([stimulus], { before: [there] });
  const events = await eventsOf(clusterAt(server.url), [checkSending('one', [bracket])]);
  expect(known).toBe(1);
  expect(await rowsLeft()).toBe(0);
  const sent = server.requests[0]?.headers.authorization?.replace('Bearer ', '') ?? '';
  expect(sent.length).toBeGreaterThan(40);
  expect(JSON.stringify(events)).not.toContain(sent);
  expect(observationsOf(events).map(({ question: request }) => request.key)).toEqual([stimulus.key, bracket.key]);
  expect(responseOf(observationsOf(events)[1]?.outcome).before).toMatchObject([{ answer: { rows: [{ n: 1 }] } }]);
});

test('rows are deleted even when the run is interrupted', async () => {
  const stop = new AbortController();
  await using server = await httpServer(() => stop.abort(new Error('Ctrl-C')));
  await eventsOf(clusterAt(server.url), [checkSending('one', [bracketOf([get(node('n1'), '/health')])])], { signal: stop.signal });
  expect(server.requests).toHaveLength(1);
  expect(await rowsLeft()).toBe(0);
});

test('a session that is closed early, as after a crash of the run, removes its rows first', async () => {
  await using server = await httpServer(() => undefined);
  const cluster = clusterAt(server.url);
  const run = { seed: 'seed', at: new Date().toISOString(), cluster };
  const session = new Session(cluster, new AbortController().signal, () => undefined, 'test', false, run);
  const batch = sendBatch(session, [bracketOf([get(node('n1'), '/health')])]);
  await expect.poll(() => server.requests).toHaveLength(1);
  session.loadMonitor.close();
  await session.close();
  expect(await rowsLeft()).toBe(0);
  await batch;
});

test('a failed setup ends the bracket with its reason, and nothing is sent', async () => {
  await using server = await httpServer((_request, response) => response.end('{}'));
  const bracket = bracketOf([get(node('n1'), '/health')], { setup: [putRow, mutate('broken', 'INSERT INTO nowhere VALUES (1)')] });
  const outcomes = await outcomesOf(clusterAt(server.url), [bracket]);
  expect(outcomes.get(bracket.key)).toMatchObject({ kind: 'unanswered', class: 'store-error' });
  expect(server.requests).toHaveLength(0);
  expect(await rowsLeft()).toBe(0);
});

test('a row that could not be deleted is reported', async () => {
  await using server = await httpServer((_request, response) => response.end('{}'));
  const bracket = bracketOf([get(node('n1'), '/health')], { setup: [], teardown: [mutate('broken', 'DELETE FROM nowhere')] });
  const events = await eventsOf(clusterAt(server.url), [checkSending('one', [bracket])]);
  const outcome = observationsOf(events).find(({ question: request }) => request.key === bracket.key)?.outcome;
  expect(responseOf(outcome).problems).toEqual([expect.stringContaining('nowhere')]);
  expect(events.at(-1)).toMatchObject({ problems: [expect.stringContaining('Please')] });
});

test('the statement that is printed for a row that stays removes it, whatever characters its values have', async () => {
  await using server = await httpServer((_request, response) => response.end('{}'));
  const params = ["it's a back\\slash, isn't it?"];
  const withNote = (title: string, sql: string) => sqlRequest({ title, sql, params, account: 'write', effect: 'mutates' });
  const setup = [withNote('put', 'INSERT INTO tokens (note) VALUES (?)')];
  // The reading account may not delete.
  const teardown = [{ ...withNote('take', 'DELETE FROM tokens WHERE note = ?'), account: 'read' as const }];
  const events: TestDataEvent[] = [];
  const check = checkSending('one', [bracketOf([get(node('n1'), '/health')], { setup, teardown })]);
  await eventsOf(clusterAt(server.url), [check], { onTestData: (event) => events.push(event) });
  expect(events.map(({ state }) => state)).toEqual(['written', 'left']);
  expect(await rowsLeft()).toBe(1);
  await stores.mariadb.script(`USE shop; ${events[1]?.removal}`);
  expect(await rowsLeft()).toBe(0);
});

test.each([
  ['SET', 'writes', 'writes to Redis'],
  ['TTL', 'keys', 'loss of keys in Redis'],
])('the report says what is not tested if Redis denies %s to the account', async (command, part, area) => {
  await stores.redis.command('ACL', 'SETUSER', 'default', `-${command}`);
  onTestFinished(async () => void (await stores.redis.command('ACL', 'SETUSER', 'default', `+${command}`)));
  const { view, document } = await runChecks({ cluster: clusterAt('http://127.0.0.1:1', { allow: ['mutates'] }), checks: [redisHealth] });
  expect(view.cases.find(({ test }) => test.part === part)?.result.status).toBe('not-applicable');
  expect(document.findings.filter(({ layer }) => layer === 'cache')).toEqual([]);
  expect(renderTerminal(view, document, { color: false }).replaceAll(/\s+/g, ' ')).toContain(
    `${area} (the account in redis.url may not send ${command})`,
  );
});

test('canary keys that Redis does not let the run delete are reported with the command that does', async () => {
  await stores.redis.command('ACL', 'SETUSER', 'default', '-del');
  onTestFinished(async () => void (await stores.redis.command('ACL', 'SETUSER', 'default', '+del')));
  const listKeys = () => stores.redis.command('KEYS', 'p:aisbf-check:canary:*');
  const events: TestDataEvent[] = [];
  const check = checkSending('one', function* () {
    yield* observe(redisRequest({ name: 'watch', canariesUnder: ['p:'] }));
    yield* observe(redisRequest({ name: 'watched', afterMs: 200 }));
  });
  await eventsOf(clusterAt('http://127.0.0.1:1'), [check], { onTestData: (event) => events.push(event) });
  expect(events.map(({ state }) => state)).toEqual(['written', 'left']);
  expect(await listKeys()).not.toEqual([]);
  await stores.redis.command('ACL', 'SETUSER', 'default', '+del');
  await stores.redis.command('DEL', ...(events[1]?.removal.replaceAll('"', '').split(' ').slice(1) ?? []));
  expect(await listKeys()).toEqual([]);
});

test('a bracket without its permission writes nothing', async () => {
  const bracket = bracketOf([get(node('n1'), '/health')]);
  const outcomes = await outcomesOf(clusterAt('http://127.0.0.1:1', { allow: ['spends'] }), [bracket]);
  expect(outcomes.get(bracket.key)).toMatchObject({ kind: 'withheld', because: 'effect-not-allowed' });
  expect(await rowsLeft()).toBe(0);
});

/** A node that writes a usage row and a cache key for every chat, shortly after its response. */
const writingNode = () =>
  httpServer((_request, response) => {
    response.setHeader('content-type', 'application/json').end(JSON.stringify(completion));
    setTimeout(async () => {
      await stores.mariadb.root("INSERT INTO shop.rows_of_use (token) VALUES ('t')");
      await stores.redis.command('SET', 'p:response:chat', 'v', 'EX', '60');
    }, 30);
  });

const useCount = sqlRequest({ title: 'count', sql: 'SELECT COUNT(*) AS n FROM rows_of_use' });
const countBracket = (stimulus: HttpRequest, count = useCount): BracketRequest =>
  bracketRequest({
    title: 'usage',
    effect: 'spends',
    before: [count],
    stimuli: [stimulus],
    after: [{ read: count, until: { kind: 'risen-by', column: 'n', by: 1 }, withinMs: 20_000 }],
  });
const keyBracket = (stimulus: HttpRequest): BracketRequest =>
  bracketRequest({
    title: 'key',
    effect: 'spends',
    stimuli: [stimulus],
    after: [{ read: redisRequest({ name: 'ttl', key: 'p:response:chat' }), until: { kind: 'key-exists' }, withinMs: 20_000 }],
  });

test('two brackets and a plain probe share one completion', async () => {
  await using server = await writingNode();
  const stimulus = chat(node('n1'), 'direct', ['p']);
  const requests: ProbeRequest[] = [stimulus, countBracket(stimulus), keyBracket(stimulus)];
  const checks = requests.map((request, index) => checkSending(`c${index}`, [request]));
  const events = await eventsOf(clusterAt(server.url), checks);
  expect(server.requests).toHaveLength(1);
  expect(observationsOf(events)).toHaveLength(3);
  for (const bracket of requests.slice(1)) {
    const outcome = observationsOf(events).find(({ question: request }) => request.key === bracket.key)?.outcome;
    expect(responseOf(outcome).after).toEqual([expect.objectContaining({ satisfied: true })]);
  }
});

test('brackets that count usage do not run concurrently for one token', async () => {
  await using server = await writingNode();
  const brackets = [1, 2, 3].map((nth) => countBracket(chat(node('n1'), 'direct', [`p${nth}`], nth)));
  const outcomes = await outcomesOf(clusterAt(server.url), brackets);
  for (const { key } of brackets) expect(responseOf(outcomes.get(key)).after[0]).toMatchObject({ satisfied: true });
});

test('a stimulus with a response is not sent again, unless a bracket must read before it', async () => {
  await using server = await writingNode();
  const stimulus = chat(node('n1'), 'direct', ['p'], 'again');
  const later = (bracket: BracketRequest) =>
    checkSending('later', function* () {
      yield* observe(stimulus);
      yield* observe(bracket);
    });
  await eventsOf(clusterAt(server.url), [later(keyBracket(stimulus))]);
  expect(server.requests).toHaveLength(1);
  await eventsOf(clusterAt(server.url), [later(countBracket(stimulus))]);
  expect(server.requests).toHaveLength(3);
});

test('a count that does not rise is polled and then reported', async () => {
  await using server = await httpServer((_request, response) => response.setHeader('content-type', 'application/json').end('{}'));
  // These rows belong to no user, so that a late row of another test does not count.
  const nobodys = sqlRequest({ title: 'count', sql: "SELECT COUNT(*) AS n FROM rows_of_use WHERE token = 'nobody'" });
  const bracket = countBracket(chat(node('n1'), 'direct', ['p']), nobodys);
  const impatient = { ...bracket, after: bracket.after.map((step) => ({ ...step, withinMs: 100 })) };
  const outcomes = await outcomesOf(clusterAt(server.url, { limits: LIMITS }), [impatient]);
  expect(responseOf(outcomes.get(bracket.key)).after).toEqual([expect.objectContaining({ satisfied: false })]);
});

test('a read beside a stimulus ends when it finds its key, or with the stimulus', async () => {
  const key = 'shop:written-by-the-node';
  await stores.redis.command('DEL', key);
  const found = async (): Promise<number> => Number(/^keyspace_hits:(\d+)/m.exec(String(await stores.redis.command('INFO', 'stats')))?.[1]);
  await using server = await httpServer(async (_request, response) => {
    const before = await found();
    await stores.redis.command('SET', key, '1', 'EX', '60');
    await vi.waitFor(async () => expect(await found()).toBeGreaterThan(before), { timeout: 10_000 });
    response.end('{}');
  });
  const meanwhile = [key, 'shop:never-written'].map((name) => ({
    read: redisRequest({ name: 'ttl', key: name }),
    until: { kind: 'key-exists' as const },
  }));
  const bracket = bracketRequest({ title: 'beside', effect: 'read', stimuli: [get(node('n1'), '/health')], meanwhile });
  const observations = observationsOf(await eventsOf(clusterAt(server.url), [checkSending('one', [bracket])]));
  const [stimulus, around] = observations;
  const overMs = (stimulus?.atMs ?? 0) + (stimulus?.durationMs ?? 0);
  const [there, never] = responseOf(around?.outcome).meanwhile ?? [];
  expect([there?.satisfied, never?.satisfied]).toEqual([true, false]);
  expect(there?.atMs).toBeLessThanOrEqual(overMs);
  expect(never?.atMs).toBeGreaterThanOrEqual(overMs);
});
