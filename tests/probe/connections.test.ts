import { expect, test } from 'vitest';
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
