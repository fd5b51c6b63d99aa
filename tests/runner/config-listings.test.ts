import { expect, test } from 'vitest';
import { sameInventory } from '../../packages/aisbf-check/src/checks/verify/same-inventory/check.js';
import { sameUserConfig } from '../../packages/aisbf-check/src/checks/verify/same-user-config/check.js';
import type { Cluster } from '../../packages/aisbf-check/src/cluster-file/cluster.js';
import { httpResponseOf } from '../../packages/aisbf-check/src/contracts/http-response.js';
import type { Check } from '../../packages/aisbf-check/src/engine/check.js';
import { observe } from '../../packages/aisbf-check/src/engine/judging.js';
import { withoutDigests } from '../../packages/aisbf-check/src/model/redacted.js';
import { Secret } from '../../packages/aisbf-check/src/model/secret.js';
import { checkSending, clusterOf, eventsOf, observationsOf } from '../../packages/aisbf-check/testing/runner/clusters.js';
import { get, node } from '../../packages/aisbf-check/testing/runner/requests.js';
import { httpServer } from './support/servers.js';

const PATH = '/api/u/probe/providers';
const LISTING = { providers: { qwen: { source: 'global', config: { region: 'eu', api_key: 'made-up' } } } };
const REDUCED = '{"providers":{"qwen":{"source":"global"}}}';
const WHOLE = JSON.stringify(LISTING).replace('made-up', '[redacted]');

/** The bodies in the record of the listing that `same-user-config` requests. */
async function recordedListings(ownChecks: readonly Check[], changes: Partial<Cluster> = {}, listing: unknown = LISTING) {
  await using server = await httpServer((_, response) =>
    response.setHeader('content-type', 'application/json').end(JSON.stringify(listing)),
  );
  const user = { id: 'probe', kind: 'user', username: 'probe', harness: true, token: new Secret('PROBE', 'probe-token-0123') } as const;
  const events = await eventsOf(clusterOf([server.url, server.url], { identities: [user], ...changes }), [sameUserConfig, ...ownChecks]);
  return observationsOf(events)
    .filter(({ question }) => question.kind === 'http' && question.path === PATH && question.factors.node === 'n1')
    .map((observation) => withoutDigests(httpResponseOf(observation)?.body ?? ''));
}

const asProbe = (path: string) => get(node('n1'), path, { bearer: { kind: 'identity', id: 'probe' }, factors: { node: 'n1' } });

test('a listing that only built-in checks request is recorded with the fields that they read', async () => {
  expect(await recordedListings([])).toEqual([REDUCED]);
  expect(await recordedListings([checkSending('own', [asProbe('/other')])])).toEqual([REDUCED]);
});

test('a listing that a consistency item reads keeps its fields', async () => {
  const item = { id: 'region', request: 'GET /api/u/{username}/providers', as: 'probe', expect: 'agree' } as const;
  expect(await recordedListings([], { consistency: [item] })).toEqual([WHOLE]);
});

test('a listing keeps its fields if an own check requests it after a built-in check got it', async () => {
  const late = checkSending('own', function* () {
    yield* observe({ ...asProbe('/other'), afterChats: true });
    yield* observe(asProbe(PATH));
  });
  expect(await recordedListings([late])).toEqual([WHOLE]);
});

test('a malformed listing stays malformed', async () => {
  expect(await recordedListings([], {}, { providers: { qwen: 'broken' } })).toEqual(['{"providers":{"qwen":"broken"}}']);
});

const PLANTED = 'plainword';
const PROVIDERS_FILE = JSON.stringify({
  result: {
    providers: {
      qwen: {
        default_max_tokens: 3,
        endpoint: `https://host/${PLANTED}`,
        headers: { 'x-tenant': PLANTED },
        auth_config: { nested: [PLANTED] },
        default_condense_method: PLANTED,
        cache_ttl: PLANTED,
        models: [{ name: 'm', max_tokens: '5', default_parameters: { user: PLANTED } }],
      },
    },
  },
});

test.each([
  ['whole', PROVIDERS_FILE, '{"result":{"providers":{"qwen":{"default_max_tokens":3,"models":[{"name":"m","max_tokens":5}]}}}}'],
  ['cut off', PROVIDERS_FILE.slice(0, -5), ''],
])('of a providers.json that is %s, only the compared settings are recorded', async (_, sent, recorded) => {
  const listing = JSON.stringify({ providers: { qwen: { endpoint: 'https://host', type: 'qwen' } } });
  await using server = await httpServer(({ method, url }, response) => {
    const ofGet = url === '/health' ? '{"status":"ok"}' : listing;
    response.setHeader('content-type', 'application/json').end(method === 'POST' ? sent : ofGet);
  });
  const events = await eventsOf(clusterOf([server.url, server.url]), [sameInventory]);
  const reads = observationsOf(events).filter(({ question }) => question.kind === 'http' && question.method === 'POST');
  expect(reads.map((observation) => httpResponseOf(observation)?.body)).toEqual([recorded, recorded]);
  expect(JSON.stringify(events)).not.toContain(PLANTED);
});
