import { expect, test } from 'vitest';
import type { DashboardAccount } from '../../packages/aisbf-check/src/cluster-file/cluster.js';
import type { CheckContext } from '../../packages/aisbf-check/src/engine/check.js';
import { observe, observeAll } from '../../packages/aisbf-check/src/engine/judging.js';
import { loginRequest, sessionRequest } from '../../packages/aisbf-check/src/engine/probes/dashboard.js';
import { Secret } from '../../packages/aisbf-check/src/model/secret.js';
import { CONTRACT, checkSending, clusterOf, eventsOf, observationsOf } from '../../packages/aisbf-check/testing/runner/clusters.js';
import { httpServer } from './support/servers.js';

const PASSWORD = 'pass word&canary=0123456789';
const COOKIE = 'canary-cookie.AbCdEfGh.0123456789';
const account: DashboardAccount = { id: 'desk', username: 'desk', password: new Secret('DESK_PASSWORD', PASSWORD) };

test('a login is sent as a form, its cookie goes with the next request of that session, and no secret is recorded', async () => {
  const bodies: string[] = [];
  await using server = await httpServer((request, response) => {
    let body = '';
    request.on('data', (chunk) => {
      body += String(chunk);
    });
    request.on('end', () => {
      bodies.push(body);
      if (request.method === 'POST') {
        const headers = { location: '/dashboard', 'set-cookie': `session=${COOKIE}; path=/; httponly` };
        response.writeHead(303, headers).end(`your password is ${PASSWORD}`);
      } else response.setHeader('content-type', 'application/json').end(JSON.stringify({ cookie: request.headers.cookie ?? null }));
    });
  });
  const cluster = clusterOf([server.url, server.url], { dashboards: [account] });
  const ctx: CheckContext = { cluster, contract: CONTRACT, seed: 's' };
  const login = loginRequest(ctx, 'n1', account);
  const own = sessionRequest(ctx, 'n2', account, 'n1');
  const others = sessionRequest(ctx, 'n2', account, 'n2');
  const check = checkSending('one', function* () {
    yield* observe(login);
    yield* observeAll([own, others]);
  });
  const events = await eventsOf(cluster, [check]);
  expect(new URLSearchParams(bodies[0]).get('password')).toBe(PASSWORD);
  expect(server.requests[0]?.headers['content-type']).toBe('application/x-www-form-urlencoded');
  expect(
    server.requests
      .slice(1)
      .map(({ headers }) => headers.cookie ?? null)
      .toSorted(),
  ).toEqual([null, `session=${COOKIE}`].toSorted());
  const told = JSON.stringify(events);
  for (const secret of [PASSWORD, encodeURIComponent(PASSWORD), new URLSearchParams({ p: PASSWORD }).toString().slice(2), COOKIE])
    expect(told).not.toContain(secret);
  expect(told).toContain('DESK_PASSWORD');
  expect(observationsOf(events).length).toBe(3);
});
