import type { ServerResponse } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import { once } from 'es-toolkit';
import { expect, test } from 'vitest';
import { observe, together } from '../../packages/aisbf-check/src/engine/judging.js';
import { confirmationRequest } from '../../packages/aisbf-check/src/engine/probes/confirmation-request.js';
import { SLOW_CHAT_MS } from '../../packages/aisbf-check/src/patterns/standstills.js';
import { checkSending, clusterOf, eventsOf, LIMITS, observationsOf } from '../../packages/aisbf-check/testing/runner/clusters.js';
import { chat, completion, get, lookedAtTwice, node } from '../../packages/aisbf-check/testing/runner/requests.js';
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

test.each([
  ['is repeated alone with another prompt', 'proven', 200, 4, { outcome: { answer: { status: 200 } }, isRepeatAlone: true }],
  ['fails if it fails alone too', 'proven', 504, 4, { outcome: { answer: { status: 504 } }, isRepeatAlone: true }],
  ['accuses nobody if its provider is untested', 'untested', 200, 3, { outcome: { kind: 'withheld', because: 'would-trip-cooldown' } }],
])('a chat that a gateway gave up behind another chat %s', async (_, provider, statusAlone, promptCount, expected) => {
  const prompts = new Set<string>();
  let sideProbes = 0;
  let work = Promise.resolve();
  const crowd = new Map<boolean, ServerResponse>();
  const respond = (response: ServerResponse | undefined, status: number) =>
    status === 200
      ? response?.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(completion))
      : response?.writeHead(status, { 'content-type': 'text/html' }).end('<html>504 Gateway Time-out</html>');
  await using server = await httpServer(async (request, response) => {
    if (request.method === 'GET') {
      // The side probes show that both chats have become slow. A blocked node serves neither.
      if (++sideProbes > 2) return void response.end('{}');
      if (sideProbes === 2) await work.then(() => respond(crowd.get(true), 200));
      return;
    }
    const body = await text(request);
    prompts.add(body);
    if (prompts.size === 1 || crowd.size === 2) return void respond(response, prompts.size === 1 ? 200 : statusAlone);
    crowd.set(body.includes('ahead'), response);
    // A side probe's timer starts before its chat is sent, so the probe can arrive before that chat counts as slow.
    work = delay(1.1 * SLOW_CHAT_MS);
  });
  const queued = chat(node('n1'), 'direct', [provider], 'queued');
  // Responses on two connections may be read in either order, so the gateway gives up only when the chat ahead has ended.
  const giveUp = once(() => respond(crowd.get(false), 504));
  function* chatAhead() {
    const observation = yield* observe(chat(node('n1'), 'direct', ['ahead']));
    giveUp();
    return observation;
  }
  const check = checkSending('chats', function* () {
    yield* observe(chat(node('n1'), 'direct', ['proven']));
    yield* together([chatAhead(), observe(queued)]);
  });
  const cluster = clusterOf([server.url], { allow: ['spends'], limits: { ...LIMITS, perNode: 8 } });
  const observations = observationsOf(await eventsOf(cluster, [check]));
  expect(observations.find(({ question }) => question.key === queued.key)).toMatchObject(expected);
  expect(prompts.size).toBe(promptCount);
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

test('the repeat of a late chat is sent once, so that no cache can make it look quick', async () => {
  const prompts: string[] = [];
  const completeAfter = (ms: number, response: ServerResponse) =>
    void setTimeout(() => response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(completion)), ms);
  await using server = await httpServer(async (request, response) => {
    if (request.method === 'POST') prompts.push(await text(request));
    completeAfter(prompts.length === 1 ? 900 : 300, response);
  });
  // While a chat is pending, the scheduler starts further ones at once.
  await using other = await httpServer((_, response) => completeAfter(1500, response));
  const late = lookedAtTwice(node('n1'), ['alpha'], 0, 450);
  const check = checkSending('latency', function* () {
    yield* observe(late);
    yield* observe(confirmationRequest(late) ?? expect.unreachable());
  });
  await eventsOf(clusterOf([server.url, other.url], { allow: ['spends'] }), [
    check,
    checkSending('other', [chat(node('n2'), 'direct', ['beta'])]),
  ]);
  expect(prompts).toHaveLength(2);
  expect(prompts[0]).not.toBe(prompts[1]);
});
