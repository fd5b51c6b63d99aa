import { expect, test } from 'vitest';
import { observe } from '../../packages/aisbf-check/src/engine/judging.js';
import { run } from '../../packages/aisbf-check/src/run/probe-cluster.js';
import { phaseOf } from '../../packages/aisbf-check/src/runner/scheduler/phase.js';
import {
  CONTRACT,
  checkSending,
  clusterOf,
  eventsOf,
  LIMITS,
  OPS_TOKEN,
  observationsOf,
  outcomesOf,
} from '../../packages/aisbf-check/testing/runner/clusters.js';
import { chat, get, node } from '../../packages/aisbf-check/testing/runner/requests.js';
import { CLOSED_URL } from '../support/closed-url.js';
import { httpServer } from './support/servers.js';

const ok = (): Promise<Awaited<ReturnType<typeof httpServer>>> =>
  httpServer((request, response) => {
    response.setHeader('content-type', 'application/json').end(JSON.stringify({ path: request.url }));
  });

test('events come in order: started, decided, planned, observed, ended', async () => {
  await using server = await ok();
  const events = await eventsOf(clusterOf([server.url]), [checkSending('one', [get(node('n1'), '/a')])]);
  expect(events.map((event) => event.type)).toEqual(['run-started', 'contract-decided', 'planned', 'observed', 'run-ended']);
  expect(events.at(-1)).toMatchObject({ spent: { requests: 1, completions: 0 } });
});

test('equal probes of several checks are sent once', async () => {
  await using server = await ok();
  const same = get(node('n1'), '/a');
  await eventsOf(clusterOf([server.url]), [checkSending('one', [same]), checkSending('two', [{ ...same }])]);
  expect(server.requests).toHaveLength(1);
});

test('a check chooses its next probes from earlier responses', async () => {
  await using server = await ok();
  const first = get(node('n1'), '/first');
  const second = get(node('n1'), '/second');
  const check = checkSending('one', function* () {
    yield* observe(first);
    yield* observe(second);
  });
  const observations = observationsOf(await eventsOf(clusterOf([server.url]), [check]));
  expect(observations.map(({ question: request, round }) => [request.key, round])).toEqual([
    [first.key, 1],
    [second.key, 2],
  ]);
});

test('a check that throws neither ends the run nor goes unnoticed', async () => {
  await using server = await ok();
  const broken = checkSending('broken', () => {
    throw new Error('no such thing');
  });
  const events = await eventsOf(clusterOf([server.url]), [broken, checkSending('fine', [get(node('n1'), '/a')])]);
  expect(observationsOf(events)).toHaveLength(1);
  expect(events.at(-1)).toMatchObject({ type: 'run-ended', problems: [expect.stringContaining('broken')] });
});

test('a check that fails to list its test cases keeps one, so that it is reported', async () => {
  const broken = {
    ...checkSending('broken', []),
    cells: () => {
      throw new Error('no cells');
    },
  };
  const events = await eventsOf(clusterOf([]), [broken]);
  expect(events.find((event) => event.type === 'planned')).toMatchObject({ cells: [{ check: 'broken' }] });
});

test('a check that never stops probing is stopped', async () => {
  await using server = await ok();
  const endless = checkSending('endless', function* () {
    for (let nth = 0; ; nth++) yield* observe(get(node('n1'), `/${nth}`));
  });
  const events = await eventsOf(clusterOf([server.url]), [endless]);
  expect(events.at(-1)).toMatchObject({ interrupted: expect.stringContaining('rounds') });
});

test('a probe without its permission is not sent', async () => {
  await using server = await ok();
  const request = chat(node('n1'), 'direct', ['p']);
  const outcomes = await outcomesOf(clusterOf([server.url]), [request]);
  expect(outcomes.get(request.key)).toMatchObject({ kind: 'withheld', because: 'effect-not-allowed' });
  expect(server.requests).toHaveLength(0);
});

test('beyond the budget nothing is sent', async () => {
  await using server = await ok();
  const requests = ['/a', '/b', '/c', '/d'].map((path) => get(node('n1'), path));
  const outcomes = await outcomesOf(clusterOf([server.url], { budget: { requests: 3 } }), requests);
  expect([...outcomes.values()].filter((outcome) => outcome.kind === 'answered')).toHaveLength(3);
  expect([...outcomes.values()].filter((outcome) => outcome.kind === 'withheld' && outcome.because === 'budget')).toHaveLength(1);
  expect(server.requests).toHaveLength(3);
});

test('concurrent requests to one node never exceed its limit', async () => {
  let now = 0;
  let most = 0;
  await using server = await httpServer((_request, response) => {
    most = Math.max(most, ++now);
    setTimeout(() => {
      now--;
      response.end('{}');
    }, 10);
  });
  const requests = Array.from({ length: 20 }, (_, index) => get(node('n1'), `/${index}`));
  await outcomesOf(clusterOf([server.url], { limits: { ...LIMITS, perNode: 2 } }), requests);
  expect(most).toBe(2);
});

test('a fresh request uses a new connection', async () => {
  const ports: (number | undefined)[] = [];
  await using server = await httpServer((request, response) => {
    ports.push(request.socket.remotePort);
    response.end('{}');
  });
  const limits = { ...LIMITS, perNode: 1 };
  const requests = ['/a', '/b', '/c'].map((path) => get(node('n1'), path, { fresh: true }));
  await outcomesOf(clusterOf([server.url], { limits }), requests);
  expect(new Set(ports).size).toBe(3);
  await outcomesOf(
    clusterOf([server.url], { limits }),
    ['/d', '/e'].map((path) => get(node('n1'), path)),
  );
  expect(new Set(ports.slice(3)).size).toBe(1);
});

test('the balancer header names the node that answered, by id, upstream name or address', async () => {
  await using server = await httpServer((request, response) => response.setHeader('X-Served', request.url?.slice(1) ?? '').end('{}'));
  const cluster = { ...clusterOf([server.url, 'http://10.0.0.2:8000']), entry: { url: server.url, upstreamHeader: 'x-served' } };
  const requests = ['n1', '10.0.0.2:8000', '10.0.0.9:1,10.0.0.2:8000', 'stranger'].map((name) => get({ kind: 'balancer' }, `/${name}`));
  const outcomes = await outcomesOf(cluster, requests);
  const nodes = requests.map(({ key }) => {
    const outcome = outcomes.get(key);
    return outcome?.kind === 'answered' && outcome.answer.kind === 'http' ? outcome.answer.servedBy?.node : 'none';
  });
  expect(nodes).toEqual(['n1', 'n2', 'n2', undefined]);
});

test('a Host header is sent where one is declared, and a base path is kept', async () => {
  await using server = await ok();
  const cluster = clusterOf([], { nodes: [{ id: 'n1', url: `${server.url}/base`, host: 'ai.example' }] });
  await outcomesOf(cluster, [get(node('n1'), '/a')]);
  expect(server.requests[0]).toMatchObject({ url: '/base/a', headers: { host: 'ai.example' } });
});

test('a drained node and an undeclared balancer are not probed', async () => {
  await using server = await ok();
  const drain = { reason: 'repair', expires: '2099-01-01' };
  const cluster = clusterOf([], { nodes: [{ id: 'n1', url: server.url, drain }] });
  const requests = [get(node('n1'), '/a'), get({ kind: 'balancer' }, '/a')];
  const outcomes = [...(await outcomesOf(cluster, requests)).values()];
  expect(outcomes).toEqual([expect.objectContaining({ because: 'need-missing' }), expect.objectContaining({ because: 'need-missing' })]);
  expect(server.requests).toHaveLength(0);
});

test('an interrupted run ends soon and records what it did not send', async () => {
  const stop = new AbortController();
  await using server = await httpServer(() => stop.abort(new Error('Ctrl-C')));
  const reads = ['/a', '/b'].map((path) => get(node('n1'), path));
  const later = chat(node('n1'), 'direct', ['p']);
  const cluster = clusterOf([server.url], { limits: { ...LIMITS, perNode: 1 }, allow: ['spends'] });
  const events = await eventsOf(cluster, [checkSending('one', [...reads, later])], { signal: stop.signal });
  const kinds = observationsOf(events).map(({ outcome }) => (outcome.kind === 'withheld' ? outcome.because : outcome.kind));
  expect(kinds).toEqual(['unanswered', 'interrupted', 'interrupted']);
  expect(events.at(-1)).toMatchObject({ type: 'run-ended', interrupted: 'Ctrl-C' });
});

test('the run ends when its reader stops iterating', async () => {
  await using server = await httpServer(() => undefined);
  const checks = [checkSending('one', [get(node('n1'), '/a')])];
  for await (const event of run(clusterOf([server.url]), checks, { contract: CONTRACT })) if (event.type === 'planned') break;
  expect(server.requests.length).toBeLessThanOrEqual(1);
});

test('a selection narrows the test cases', async () => {
  const two = {
    ...checkSending('two', []),
    cells: () => [
      { check: 'two', node: 'n1' },
      { check: 'two', node: 'n2' },
      { check: 'two', part: 'schema' },
    ],
  };
  const events = await eventsOf(clusterOf([]), [two], { selection: { node: ['n2'] } });
  expect(events.find((event) => event.type === 'planned')).toMatchObject({ cells: [{ node: 'n2' }] });
});

test('contract auto is detected from the nodes, ignoring drained and dead ones', async () => {
  await using server = await httpServer((request, response) => {
    const body = request.url === '/version' && request.headers.authorization === `Bearer ${OPS_TOKEN}` ? { version: '0.99.92' } : {};
    response.statusCode = 'version' in body ? 200 : 401;
    response.setHeader('content-type', 'application/json').end(JSON.stringify(body));
  });
  const { release: _release, ...cluster } = clusterOf([server.url, CLOSED_URL], { contract: 'auto' });
  const events = [];
  for await (const event of run(cluster, [])) events.push(event);
  expect(events.find((event) => event.type === 'contract-decided')).toMatchObject({ contract: 'aisbf-0.99', release: '0.99.92' });
});

test('phases: reads, brackets, direct chats, rotations, autoselects', () => {
  const chats = (['direct', 'rotation', 'autoselect'] as const).map((kind) => chat(node('n1'), kind, ['p']));
  expect([get(node('n1'), '/'), ...chats].map(phaseOf)).toEqual([0, 2, 3, 4]);
});
