import { expect, test } from 'vitest';
import { HttpProbe } from '../../packages/aisbf-check/src/probe/transports/http/http-probe.js';
import { Tokens } from '../../packages/aisbf-check/src/probe/transports/tokens.js';
import { Redactor } from '../../packages/aisbf-check/src/record/redact.js';
import { checkSending, clusterOf, eventsOf, LIMITS, observationsOf } from '../../packages/aisbf-check/testing/probe/clusters.js';
import { get, node } from '../../packages/aisbf-check/testing/probe/requests.js';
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
