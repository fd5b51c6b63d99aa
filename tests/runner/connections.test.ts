import type { ServerResponse } from 'node:http';
import { expect, test } from 'vitest';
import { observe } from '../../packages/aisbf-check/src/engine/judging.js';
import { Redactor } from '../../packages/aisbf-check/src/record/redact.js';
import { HttpProbe } from '../../packages/aisbf-check/src/runner/transports/http/http-probe.js';
import { Tokens } from '../../packages/aisbf-check/src/runner/transports/tokens.js';
import { checkSending, clusterOf, eventsOf, LIMITS, observationsOf } from '../../packages/aisbf-check/testing/runner/clusters.js';
import { chat, completion, get, node } from '../../packages/aisbf-check/testing/runner/requests.js';
import { httpServer } from './support/servers.js';

test('a node that silently closes its connection after an error is not reported as dropping connections', async () => {
  await using server = await httpServer((request, response) => {
    const failing = request.url?.startsWith('/fails') === true;
    // Released nodes do this: the response is complete, and then the connection closes.
    response.on('finish', () => setImmediate(() => failing && request.socket.destroy()));
    response.writeHead(failing ? 500 : 200, { 'content-type': 'application/json', 'content-length': 2 }).end('{}');
  });
  const cluster = clusterOf([server.url], { limits: { ...LIMITS, perNode: 1 } });
  const requests = Array.from({ length: 40 }, (_, index) => get(node('n1'), `/${index % 2 === 0 ? 'fails' : 'works'}-${index}`));
  const observations = observationsOf(await eventsOf(cluster, [checkSending('one', requests)]));
  expect(observations.map(({ outcome }) => outcome.kind)).toEqual(requests.map(() => 'answered'));
});

test('a request uses the connection that the previous one has just left', async () => {
  const sockets = new Set();
  await using server = await httpServer((request, response) => {
    sockets.add(request.socket);
    response.end('{}');
  });
  const cluster = clusterOf([server.url]);
  const probe = new HttpProbe(cluster, new Tokens(cluster, new Redactor([])), 'test', new AbortController().signal);
  for (const path of ['/first', '/second', '/third']) await probe.send(get(node('n1'), path), 'trace');
  await probe.close();
  expect(sockets.size).toBe(1);
});

const REPEATED = { outcome: { kind: 'answered' }, isRepeatAlone: true };
const CLOSED = { outcome: { kind: 'unanswered', class: 'closed' } };
const ANSWERED = { outcome: { kind: 'answered' } };

test.each([
  ['one chat is repeated', [2], [ANSWERED, REPEATED, ANSWERED]],
  ['a second chat stands', [2, 4], [ANSWERED, REPEATED, CLOSED]],
  ['the repeat stands', [2, 3], [ANSWERED, CLOSED, expect.anything()]],
  ['the first request stands, because no connection was reused', [1], [CLOSED, expect.anything(), expect.anything()]],
])('if the balancer closes connections, %s', async (_, closed, expected) => {
  const complete = (response: ServerResponse) =>
    response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(completion));
  let count = 0;
  await using server = await httpServer((_, response) => complete(response));
  await using balancer = await httpServer((request, response) =>
    closed.includes(++count) ? request.socket.destroy() : complete(response),
  );
  const check = checkSending('chats', function* () {
    yield* observe(chat(node('n1'), 'direct', ['proven']));
    for (const nth of [1, 2, 3]) yield* observe(chat({ kind: 'balancer' }, 'direct', ['proven'], nth));
  });
  const cluster = clusterOf([server.url], { allow: ['spends'], entry: { url: balancer.url } });
  expect(observationsOf(await eventsOf(cluster, [check])).slice(1)).toMatchObject(expected);
});
