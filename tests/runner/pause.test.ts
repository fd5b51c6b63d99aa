import { expect, test } from 'vitest';
import { clockSkew } from '../../packages/aisbf-check/src/checks/verify/clock-skew/check.js';
import type { Responses } from '../../packages/aisbf-check/src/engine/judging.js';
import type { HttpRequest } from '../../packages/aisbf-check/src/model/probe-request.js';
import { run } from '../../packages/aisbf-check/src/run/probe-cluster.js';
import { judged } from '../../packages/aisbf-check/testing/checks/judged.js';
import { CONTRACT, checkSending, clusterOf, eventsOf, observationsOf } from '../../packages/aisbf-check/testing/runner/clusters.js';
import { get, node } from '../../packages/aisbf-check/testing/runner/requests.js';
import { httpServer } from './support/servers.js';

const later: HttpRequest = { ...get(node('n1'), '/later'), pauseMs: 300 };

test('a probe with a pause is sent after the pause', async () => {
  await using server = await httpServer((_request, response) => response.end('{}'));
  const seen = observationsOf(await eventsOf(clusterOf([server.url]), [checkSending('one', [later, get(node('n1'), '/now')])]));
  expect(server.requests.map(({ url }) => url).toSorted()).toEqual(['/later', '/now']);
  // A timer may be a millisecond early by the other clock.
  expect(seen.find(({ question: request }) => request.key === later.key)?.atMs).toBeGreaterThanOrEqual(299);
});

test('a pause delays neither other probes nor an interruption, after which nothing is sent', async () => {
  await using server = await httpServer((_request, response) => response.end('{}'));
  const stop = new AbortController();
  const events = run(clusterOf([server.url]), [checkSending('one', [{ ...later, pauseMs: 600_000 }, get(node('n1'), '/now')])], {
    signal: stop.signal,
  });
  const outcomes: string[] = [];
  for await (const event of events) {
    if (event.type !== 'observed') continue;
    outcomes.push(event.observation.outcome.kind);
    stop.abort(new Error('enough'));
  }
  expect(server.requests.map(({ url }) => url)).toEqual(['/now']);
  expect(outcomes).toEqual(['answered', 'withheld']);
});

const root = JSON.stringify({ message: 'AI Proxy Server is running', providers: [], rotations: [], autoselect: [] });

/** A server that updates its Date header once a second, as uvicorn does, and has just stood still for a minute. */
function nodeWithDate(firstTellsOld: boolean) {
  let sent = 0;
  return httpServer((_request, response) => {
    sent += 1;
    const old = firstTellsOld && sent === 1 ? 60_000 : 0;
    response.writeHead(200, { 'content-type': 'application/json', date: new Date(Date.now() - old).toUTCString() }).end(root);
  });
}

test('a node with a stale Date header after a standstill is probed again and not blamed', async () => {
  await using still = await nodeWithDate(true);
  await using other = await nodeWithDate(false);
  const cluster = clusterOf([still.url, other.url]);
  const observations = observationsOf(await eventsOf(cluster, [clockSkew]));
  const toStill = observations.filter(({ question: request }) => request.factors.node === 'n1');
  expect(toStill.map(({ question: request }) => request.kind === 'http' && request.pauseMs !== undefined)).toEqual([false, true]);
  const byKey = new Map(observations.map((observation) => [observation.question.key, observation]));
  const responses: Responses = { get: (key) => byKey.get(key), all: () => byKey.values() };
  const ctx = { cluster, contract: CONTRACT, seed: 'seed' };
  expect(clockSkew.cells(ctx).map((testCase) => judged(clockSkew, testCase, ctx, responses).status)).toEqual(['pass', 'pass']);
});
