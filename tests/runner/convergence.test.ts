import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import type { Cluster } from '../../packages/aisbf-check/src/cluster-file/cluster.js';
import { convergenceRequest } from '../../packages/aisbf-check/src/engine/probes/convergence.js';
import { sqlRequest } from '../../packages/aisbf-check/src/engine/probes/sql.js';
import type { ConvergenceResponse, Outcome } from '../../packages/aisbf-check/src/model/observation.js';
import type { Change, ConvergenceRequest, HttpRequest, ResponseCondition } from '../../packages/aisbf-check/src/model/probe-request.js';
import { checkSending, clusterOf, eventsOf, observationsOf, outcomesOf } from '../../packages/aisbf-check/testing/runner/clusters.js';
import { get, node } from '../../packages/aisbf-check/testing/runner/requests.js';
import { httpServer } from './support/servers.js';
import { type Stores, startStores } from './support/stores.js';

let stores: Stores;
beforeAll(async () => {
  stores = await startStores();
});
afterAll(async () => {
  await stores?.[Symbol.asyncDispose]();
});
beforeEach(() => stores.mariadb.root('DELETE FROM shop.tokens'));

const KNOWN: ResponseCondition = { kind: 'refusal', refusal: 'user-token-on-global-path' };
const UNKNOWN: ResponseCondition = { kind: 'refusal', refusal: 'unknown-token' };
const BODIES = { known: '{"error":"User tokens cannot access global endpoints."}', unknown: '{"error":"Invalid authentication token"}' };

const write = (title: string, sql: string, params: readonly { readonly ephemeral: string }[] = []) =>
  sqlRequest({ title, sql, params, account: 'write', effect: 'mutates' });
const put = write('put', "INSERT INTO tokens (token, note) VALUES (?, 'probe')", [{ ephemeral: 'row' }]);
const take = write('take', "DELETE FROM tokens WHERE note = 'probe'");
const rowsLeft = async (): Promise<number> => (await stores.mariadb.root('SELECT id FROM shop.tokens')).length;

const probe = (id: string, name: string): HttpRequest =>
  get(node(id), '/health', { bearer: { kind: 'ephemeral', name: 'row' }, key: `probe ${id} ${name}` });

const change = (name: string, make: Change['make'], nodes: readonly string[], withinMs: number): Change => ({
  name,
  make,
  withinMs,
  watchers: nodes.map((id) => ({
    node: id,
    ask: probe(id, name),
    until: name === 'added' ? KNOWN : UNKNOWN,
    meanwhile: name === 'added' ? UNKNOWN : KNOWN,
  })),
});

/** This is far more than a busy machine needs for a few polls. */
const TIMEOUT_MS = 20_000;

const life = (nodes: readonly string[], more: Partial<ConvergenceRequest> = {}, withinMs = TIMEOUT_MS): ConvergenceRequest => ({
  ...convergenceRequest({
    title: 'life',
    effect: 'mutates',
    changes: [change('added', put, nodes, withinMs), change('deleted', take, nodes, withinMs)],
    teardown: [take],
  }),
  ...more,
});

function responseOf(outcome: Outcome | undefined): ConvergenceResponse {
  if (outcome?.kind !== 'answered' || outcome.answer.kind !== 'convergence') throw new Error(`no such answer: ${JSON.stringify(outcome)}`);
  return outcome.answer;
}

const inResponse = (outcome: Outcome | undefined, name: string) => responseOf(outcome).changes.find((one) => one.name === name);

const clusterAt = (urls: readonly string[], changes: Partial<Cluster> = {}): Cluster =>
  clusterOf(urls, { mysql: stores.mysqlTarget, allow: ['mutates'], ...changes });

/** A node that sees the token as it was so many requests ago. With `keeps` it caches a token forever once it has found it. */
const lookingNode = (behind = 0, keeps = false) => {
  const states: boolean[] = [];
  let kept = false;
  return httpServer(async (request, response) => {
    const token = request.headers.authorization?.replace('Bearer ', '') ?? '';
    states.push((await stores.mariadb.root('SELECT id FROM shop.tokens WHERE token = ?', [token])).length > 0);
    const known = (keeps && kept) || (states.at(-1 - behind) ?? false);
    kept ||= known;
    response.statusCode = 403;
    response.setHeader('content-type', 'application/json').end(known ? BODIES.known : BODIES.unknown);
  });
};

test('records when each node showed each change, and stops polling a node that has shown it', async () => {
  await using prompt = await lookingNode();
  await using late = await lookingNode(2);
  const request = life(['n1', 'n2']);
  const outcome = (await outcomesOf(clusterAt([prompt.url, late.url]), [request])).get(request.key);
  for (const name of ['added', 'deleted']) {
    const watched = inResponse(outcome, name)?.watched ?? [];
    expect(watched.map(({ node: id, asked: sent }) => [id, sent])).toEqual([
      ['n1', 1],
      ['n2', 3],
    ]);
    for (const { shown } of watched) expect(shown?.cameMs).toBeGreaterThanOrEqual(shown?.askedMs ?? Number.NaN);
  }
  expect(responseOf(outcome).problems).toEqual([]);
  expect(await rowsLeft()).toBe(0);
});

test('a node with a stale cache is polled until the time is up, and its last response is recorded', async () => {
  await using keeps = await lookingNode(0, true);
  const events = await eventsOf(clusterAt([keeps.url]), [checkSending('one', [life(['n1'], {}, 1_000)])]);
  const observations = observationsOf(events);
  const outcome = observations.at(-1)?.outcome;
  expect(inResponse(outcome, 'added')?.watched).toMatchObject([{ shown: {} }]);
  const [deleted] = inResponse(outcome, 'deleted')?.watched ?? [];
  expect(deleted?.shown).toBeUndefined();
  expect(deleted?.asked).toBeGreaterThan(1);
  expect(observations.find(({ question: request }) => request.key === 'probe n1 deleted')?.outcome).toMatchObject({
    answer: { body: BODIES.known },
  });
  // The last request was sent when the time was up, not before.
  const last = observations.find(({ question: request }) => request.key === 'probe n1 deleted');
  const first = observations.find(({ question: request }) => request.key === 'probe n1 added');
  // Both are rounded, and a timer may be early by a part of a millisecond.
  expect((last?.atMs ?? 0) - (first?.atMs ?? 0)).toBeGreaterThanOrEqual(998);
  expect(JSON.stringify(events)).not.toContain(keeps.requests[0]?.headers.authorization?.replace('Bearer ', ''));
});

test('a node that missed a change is not polled for the next, but the others are', async () => {
  await using good = await lookingNode();
  await using bad = await httpServer((_request, response) => {
    response.statusCode = 500;
    response.end('Internal Server Error');
  });
  const request = life(['n1', 'n2']);
  const outcome = (await outcomesOf(clusterAt([good.url, bad.url]), [request])).get(request.key);
  expect(inResponse(outcome, 'added')?.watched).toMatchObject([
    { node: 'n1', shown: {} },
    { node: 'n2', asked: 1 },
  ]);
  expect(inResponse(outcome, 'deleted')?.watched).toMatchObject([{ node: 'n1', shown: {} }]);
  expect(bad.requests).toHaveLength(1);
});

test('a change that matched no row ends the series', async () => {
  await using server = await lookingNode();
  const nothing = write('nothing', "UPDATE tokens SET note = 'x' WHERE note = 'nobody'");
  const request = life(['n1'], { changes: [change('added', nothing, ['n1'], TIMEOUT_MS), change('deleted', take, ['n1'], TIMEOUT_MS)] });
  const outcome = (await outcomesOf(clusterAt([server.url]), [request])).get(request.key);
  expect(responseOf(outcome).changes).toMatchObject([{ name: 'added', made: { answer: { affected: 0 } }, watched: [] }]);
  expect(server.requests).toHaveLength(0);
});

test('test data is removed even when the run is interrupted', async () => {
  const stop = new AbortController();
  await using server = await httpServer(async (_request, response) => {
    expect(await rowsLeft()).toBe(1);
    stop.abort(new Error('Ctrl-C'));
    response.end('{}');
  });
  await eventsOf(clusterAt([server.url]), [checkSending('one', [life(['n1'])])], { signal: stop.signal });
  expect(server.requests).toHaveLength(1);
  expect(await rowsLeft()).toBe(0);
});

test('an interruption lets a save finish, so that the removal cannot overtake it', async () => {
  const stop = new AbortController();
  const handled: string[] = [];
  await using server = await httpServer(async (request, response) => {
    stop.abort(new Error('Ctrl-C'));
    if (request.method === 'POST') await rowsLeft();
    handled.push(request.method ?? '');
    response.end('{}');
  });
  const step = (method: 'POST' | 'DELETE') => get(node('n1'), '/item', { method, effect: 'mutates', key: method });
  const request = life([], { changes: [change('added', step('POST'), [], TIMEOUT_MS)], teardown: [step('DELETE')] });
  const events = await eventsOf(clusterAt([server.url]), [checkSending('one', [request])], { signal: stop.signal });
  expect(inResponse(observationsOf(events).at(-1)?.outcome, 'added')?.made.kind).toBe('answered');
  expect(handled).toEqual(['POST', 'DELETE']);
});

test('test data that could not be removed is reported', async () => {
  await using server = await lookingNode();
  const request = life(['n1'], { teardown: [write('broken', 'DELETE FROM nowhere')] });
  const events = await eventsOf(clusterAt([server.url]), [checkSending('one', [request])]);
  expect(responseOf(observationsOf(events).at(-1)?.outcome).problems).toEqual([expect.stringContaining('nowhere')]);
  expect(events.at(-1)).toMatchObject({ problems: [expect.stringMatching(/Please run:\nDELETE FROM nowhere;$/)] });
});

test('a statement that fails in the setup is the outcome, and nothing is sent', async () => {
  await using server = await lookingNode();
  const request = life(['n1'], { setup: [write('broken', 'DELETE FROM nowhere')] });
  const outcomes = await outcomesOf(clusterAt([server.url]), [request]);
  expect(outcomes.get(request.key)).toMatchObject({ kind: 'unanswered', class: 'store-error' });
  expect(server.requests).toHaveLength(0);
});

test.each([
  ['an allowance', { allow: ['spends'] }, 'effect-not-allowed'],
  ['a budget for it', { budget: { requests: 1 } }, 'budget'],
] satisfies [string, Partial<Cluster>, string][])('without %s nothing is written', async (_, changes, because) => {
  await using server = await lookingNode();
  const request = life(['n1']);
  const outcomes = await outcomesOf(clusterAt([server.url], changes), [request]);
  expect(outcomes.get(request.key)).toMatchObject({ kind: 'withheld', because });
  expect(server.requests).toHaveLength(0);
  expect(await rowsLeft()).toBe(0);
});
