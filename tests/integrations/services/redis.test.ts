// biome-ignore-all lint/suspicious/noTemplateCurlyInString: cluster files use this syntax for variables
import { runChecks } from 'aisbf-check';
import { holdPort } from 'fake-aisbf/net';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { allChecks } from '../../../packages/aisbf-check/src/checks/registry.js';
import { parseCluster } from '../../../packages/aisbf-check/src/cluster-file/load.js';
import { startRedis } from '../../../packages/lab/src/components/stores/redis.js';
import { type LabWatchdog, startLabWatchdog } from '../../../packages/lab/src/processes/watchdog.js';
import { startService } from './services.js';

const CHAT = {
  ...{ id: 'chat', object: 'chat.completion', created: 1, model: 'p/m' },
  choices: [{ index: 0, message: { role: 'assistant', content: 'ok' }, finish_reason: 'stop' }],
  usage: { prompt_tokens: 1, completion_tokens: 1, total_tokens: 2 },
};

const BODIES: Readonly<Record<string, unknown>> = {
  '/health': { status: 'ok' },
  '/api/v1/providers': { providers: { p: { endpoint: 'http://p.test', type: 'openai' } } },
  '/api/rotations': {},
  '/api/autoselect': {},
};

let watchdog: LabWatchdog;
let host: string;
beforeAll(async () => {
  watchdog = await startLabWatchdog();
  const bus = await holdPort();
  watchdog.onRelease(bus.release);
  // The server owns no hash slot, so it rejects every key.
  const { endpoint } = await startRedis(watchdog, {
    name: 'redis',
    args: ['--cluster-enabled', 'yes', '--cluster-port', String(bus.port)],
  });
  host = `${endpoint.host}:${endpoint.port}`;
});
afterAll(() => watchdog.release());

async function findingsOf(url: string, check: string, allow: string) {
  await using node = await startService((_, { url = '' }) => [200, BODIES[url] ?? CHAT]);
  const text = `
contract: aisbf-0.99
nodes: [${node.url}]
identities: [{ id: ops, kind: global, token: "\${TOKEN}" }]
routes: [{ id: chat, model: p/m, identities: [ops] }]
redis: { url: "${url.replace('ADDRESS', host)}" }
allow: [${allow}]`;
  const env = { TOKEN: 'global-token', WHOLE: `redis://${host}`, HOST: host, PASSWORD: 'any-password' };
  const cluster = parseCluster(text, { file: 'aisbf-check.yaml', env, readFile: () => '' });
  return (await runChecks({ cluster, checks: allChecks.filter(({ id }) => id === check) })).document.findings;
}

test.each([
  ['cache-unreachable', 0, 'shared-cache', 'spends'],
  ['cache-refuses-writes', 0, 'redis-health', 'mutates'],
  ['store-database-unknown', 1, 'prefix-isolation', ''],
])('%s names a Redis Cluster: database %i, %s, allow [%s]', async (id, database, check, allow) => {
  const [first] = await findingsOf(`redis://ADDRESS/${database}`, check, allow);
  expect(first).toMatchObject({ id, firstCheck: expect.stringContaining('without cluster mode') });
});

test.each([
  ['${WHOLE}', '$WHOLE"'],
  ['redis://default:${PASSWORD}@ADDRESS', '${REDIS_URL:?'],
  ['redis://${HOST}', '${REDIS_URL:?'],
  ['${WHOLE}/0', '${REDIS_URL:?'],
])('redis-cli is given a variable only if it holds the whole address: %s', async (url, expected) => {
  const [first] = await findingsOf(url, 'shared-cache', 'spends');
  expect(first?.next).toContain(`redis-cli -u "${expected}`);
});
