import { expect, test } from 'vitest';
import { balancerParity } from '../../packages/aisbf-check/src/checks/watch/balancer-parity/check.js';
import { runChecks } from '../../packages/aisbf-check/src/run/run-checks.js';
import { clusterOf } from '../../packages/aisbf-check/testing/runner/clusters.js';
import { httpServer } from './support/servers.js';

const ROOT = JSON.stringify({ message: 'AI Proxy Server is running', providers: [], rotations: [], autoselect: [] });

/** @param statusOf returns the status of the balancer's own response; 200 means that a node responds */
async function through(statusOf: (userAgent: string, nth: number) => number) {
  await using node = await httpServer((_, response) => response.writeHead(200, { 'content-type': 'application/json' }).end(ROOT));
  let nth = 0;
  await using balancer = await httpServer(({ headers }, response) => {
    const status = statusOf(headers['user-agent'] ?? '', nth++);
    response
      .writeHead(status, { 'content-type': status === 200 ? 'application/json' : 'text/html' })
      .end(status === 200 ? ROOT : '<p>No</p>');
  });
  const cluster = clusterOf([node.url], { entry: { url: balancer.url }, allow: [] });
  const { view } = await runChecks({ cluster, checks: [balancerParity] });
  return {
    status: view.cases.find(({ test }) => test.part === 'answers')?.result.status,
    admissions: view.record.observations.flatMap(({ admission }) => admission ?? []),
    headers: balancer.requests.at(-1)?.headers,
  };
}

test("a firewall that accepts only known clients gets a client's User-Agent, and ours in another header", async () => {
  const { status, headers } = await through((userAgent) => (userAgent.startsWith('OpenAI/') ? 200 : 403));
  expect(status).toBe('pass');
  expect(headers?.['x-aisbf-check']).toMatch(/^aisbf-check\//);
});

test.each<readonly [string, Parameters<typeof through>[0]]>([
  ['every third request', (_, nth) => (nth % 3 === 0 ? 403 : 200)],
  ['this client after a while', (userAgent, nth) => (nth > 8 && userAgent.startsWith('aisbf-check') ? 403 : 200)],
])('a balancer that refuses %s fails', async (_, statusOf) => {
  expect(await through(statusOf)).toMatchObject({ status: 'fail', admissions: [] });
});

test('a rate-limited request is sent again, and the record says so', async () => {
  const { status, admissions } = await through((_, nth) => (nth === 15 ? 429 : 200));
  expect(status).toBe('pass');
  expect(admissions).toEqual([{ limited: { status: 429, by: 'gateway', times: 1 } }]);
});
