import { expect, it } from 'vitest';
import { stringify } from 'yaml';
import { parseCluster } from './load.js';
import { chatTimeouts } from './timeouts.js';

function clusterWith(limits: object, route: object) {
  const file = {
    nodes: ['http://node.example'],
    identities: [{ id: 'ops', kind: 'global', token: `\${TOKEN}` }],
    routes: [{ id: 'app', model: 'alpha/m', ...route }],
    limits,
  };
  return parseCluster(stringify(file), { file: 'aisbf-check.yaml', env: { TOKEN: 'made-up-token' }, readFile: () => '' });
}

it.each([
  ['nothing is set', {}, {}, [60_000, 60_000, 60_000], 'routes[].timeoutMs'],
  ['the route has a time-out', { headersTimeoutMs: 2000 }, { timeoutMs: 90_000 }, [90_000, 90_000, 90_000], 'routes[].timeoutMs'],
  ['the file sets a limit', { headersTimeoutMs: 2000 }, {}, [2000, 60_000, 60_000], 'limits.headersTimeoutMs'],
  ['the file sets a limit to its default', { headersTimeoutMs: 11_000 }, {}, [11_000, 60_000, 60_000], 'limits.headersTimeoutMs'],
  ['the file sets a long limit', { requestTimeoutMs: 120_000 }, {}, [120_000, 120_000, 120_000], 'limits.requestTimeoutMs'],
  ['the latency limit is short', {}, { expect: { maxLatencyMs: 3000 } }, [11_000, 15_000, 20_000], 'limits.headersTimeoutMs'],
  ['the latency limit is long', {}, { expect: { maxLatencyMs: 30_000 } }, [35_000, 35_000, 35_000], 'routes[].expect.maxLatencyMs'],
])('the time-outs of a chat if %s', (_, limits, route, expectedMs, key) => {
  const cluster = clusterWith(limits, route);
  const timeouts = chatTimeouts(cluster.limits, cluster.routes);
  expect(Object.values(timeouts).map(({ ms }) => ms)).toEqual(expectedMs);
  expect(timeouts.headersTimeoutMs.key).toBe(key);
});

it('a record of an earlier version names the limit that its chats had', () => {
  const { limits, routes } = clusterWith({}, {});
  const { declaredTimeouts: _, ...earlier } = limits;
  expect(chatTimeouts(earlier, routes).headersTimeoutMs).toEqual({ ms: 11_000, key: 'limits.headersTimeoutMs' });
});
