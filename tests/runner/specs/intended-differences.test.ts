import { expect, test } from 'vitest';
import { sameInventory } from '../../../packages/aisbf-check/src/checks/verify/same-inventory/check.js';
import { renderTerminal } from '../../../packages/aisbf-check/src/report/terminal.js';
import { runSpecs } from './scripted-cluster.js';

interface Settings {
  readonly endpoint?: string;
  readonly weight?: number;
  readonly providers?: readonly string[];
}

function listing(url: string, { endpoint = 'http://east/v1', weight = 1, providers = ['beta'] }: Settings = {}): unknown {
  if (url === '/') return { message: 'AI Proxy Server is running', providers, rotations: ['r'], autoselect: [] };
  if (url.endsWith('/rotations')) return { r: { model_name: 'r', models: [{ name: 'm', provider_id: 'beta', weight, rate_limit: null }] } };
  if (url.endsWith('/autoselect')) return {};
  if (url.endsWith('/models'))
    return { object: 'list', data: providers.map((id) => ({ id: `${id}/m`, object: 'model', created: 1, owned_by: id })) };
  return {
    status: 'ok',
    name: 'AISBF',
    version: '0.99.87',
    providers: Object.fromEntries(providers.map((id) => [id, { endpoint, type: 'openai' }])),
  };
}

const compare = (settings: Readonly<Record<string, Settings>>, clusterKeys = '') =>
  runSpecs('- { name: a, as: ops, request: GET /health }', ({ node, url }) => ({ json: listing(url, settings[node]) }), {
    checks: [sameInventory],
    clusterKeys,
  });

async function printedLines(settings: Readonly<Record<string, Settings>>): Promise<string> {
  const { view, document, exitCode } = await compare(settings);
  expect(exitCode).toBe(1);
  return /^acceptedDifferences:(\n {2}- .*)+/m.exec(renderTerminal(view, document, { color: false }))?.[0] ?? '';
}

const WEST = { endpoint: 'http://west/v1' };

test.each([
  ['an endpoint', { n3: WEST }],
  ['a weight', { n1: { weight: 5 } }],
  ['a provider on one node', { n2: { providers: ['beta', 'local'] } }],
  ['another endpoint on each node', { n2: WEST, n3: { endpoint: 'http://north/v1' } }],
])('the printed lines accept %s', async (_, settings) => {
  expect(await compare(settings, await printedLines(settings))).toMatchObject({ findings: [], exitCode: 0 });
});

test.each([
  ['another value', { n3: { endpoint: 'http://typo/v1' } }, 'n3'],
  ['a second difference', { n3: { ...WEST, weight: 5 } }, 'n3'],
  ['the same value on another node', { n2: WEST, n3: WEST }, 'n2'],
])('they do not accept %s', async (_, settings, node) => {
  const { findings } = await compare(settings, await printedLines({ n3: WEST }));
  expect(findings).toMatchObject([{ id: 'node-config-differs', suspects: [node] }]);
});
