import { expect, test } from 'vitest';
import { answered } from '../../../../testing/checks/outcomes.js';
import { diagnosedRerun } from '../../../../testing/stored/diagnosed.js';
import { type Edit, http, instead } from '../../../../testing/stored/edits.js';
import { healthy } from '../../../../testing/stored/records.js';
import { oddities, type RerunOptions, rerun } from '../../../../testing/stored/rerun.js';
import { routeMatrix } from '../route-matrix/check.js';
import { sameInventory } from './check.js';

const PATH = '/mcp/tools/call';
const ALPHA = { models: [{ name: 'gpt-4.1' }] };
const file = (providers: object) => answered(200, { result: { providers } });

/** Only aisbf-2 has these settings of the provider alpha. */
const differing = (alpha: object, ...edits: readonly Edit[]): RerunOptions => ({
  record: healthy(),
  checks: [sameInventory],
  edits: [
    instead(http({ path: PATH }), file({ alpha: ALPHA, beta: { default_max_tokens: 9 } })),
    instead(http({ node: 'aisbf-2', path: PATH }), file({ alpha: { ...ALPHA, ...alpha } })),
    ...edits,
  ],
});

test.each([
  [{ default_max_tokens: 3 }, 'alpha.default_max_tokens: null on aisbf-1 and aisbf-3, 3 on aisbf-2'],
  [{ enable_native_caching: true }, 'alpha.enable_native_caching: false on aisbf-1 and aisbf-3, true on aisbf-2'],
  [{ models: [{ name: 'gpt-4.1', max_tokens: 3 }] }, 'alpha.max_tokens of gpt-4.1: null on aisbf-1 and aisbf-3, 3 on aisbf-2'],
])('%j is a warning that names the key and both values', (alpha, fact) => {
  const { findings } = diagnosedRerun(differing(alpha));
  expect(findings).toMatchObject([{ id: 'node-config-differs', severity: 'warning', culprits: [{ level: 'aisbf-2' }] }]);
  // A report with several findings shows only the first 2 facts of a warning.
  expect(findings[0]?.evidence.facts.slice(0, 2)).toContainEqual(expect.stringContaining(fact));
  // That command would print the API keys.
  expect(JSON.stringify(findings)).not.toContain('get_providers_config');
});

test('a difference is an error if chats with that provider fail on that node', () => {
  const failsChats = instead(
    (request, stored) => http({ node: 'aisbf-2', chat: true })(request, stored) && request.factors.provider === 'alpha',
    answered(500, { detail: 'Error code: 400 - max_tokens is too large' }),
  );
  const { findings } = diagnosedRerun({ ...differing({ default_max_tokens: 1e6 }, failsChats), checks: [sameInventory, routeMatrix] });
  expect(findings).toMatchObject([{ id: 'node-config-differs', severity: 'error', culprits: [{ level: 'aisbf-2' }] }]);
});

test.each([
  ['defaults that a save wrote out', { rate_limit: 0, default_max_tokens: null, min_cacheable_tokens: '1024', cache_ttl: '' }],
  ['addresses, paths and names', { endpoint: 'http://localhost', name: 'A', auth_config: { credentials_file: '/home/b' } }],
  ['fetched details of a model', { models: [{ name: 'gpt-4.1', description: 'new', pricing: { prompt: 1 } }] }],
  ['another model, which the test `models` reports', { models: [{ name: 'other', max_tokens: 3 }] }],
])('%s are no difference', (_, alpha) => {
  const run = rerun(differing(alpha));
  expect(oddities(run)).toEqual([]);
  expect(run.results.get('same-inventory/aisbf-2/-/-/-/provider-settings')?.status).toBe('pass');
});

test('acceptedDifferences accepts a setting', () => {
  const accepted = { node: 'aisbf-2', topic: 'providers', name: 'alpha', field: 'rate_limit', from: '0', to: '2', reason: 'slow' } as const;
  expect(oddities(rerun({ ...differing({ rate_limit: 2 }), cluster: { acceptedDifferences: [accepted] } }))).toEqual([]);
});

test.each([
  ['refuses the tool', answered(401, { error: 'Invalid or missing MCP authentication token' })],
  ["returns the release's example", file({ example: {} })],
])('a node that %s is not compared, and not blamed', (_, outcome) => {
  const options = differing({}, instead(http({ node: 'aisbf-2', path: PATH }), outcome));
  expect(rerun(options).results.get('same-inventory/aisbf-2/-/-/-/provider-settings')?.status).toBe('not-applicable');
  expect(diagnosedRerun(options).findings).toEqual([]);
});

test("without a global token, no user's token reads the settings", () => {
  const identities = healthy().started.cluster.identities.filter(({ kind }) => kind === 'user');
  const { results, sent } = rerun({ ...differing({}), cluster: { identities } });
  expect(results.get('same-inventory/aisbf-2/-/-/-/provider-settings')).toMatchObject({
    status: 'not-evaluated',
    data: { missingSetting: 'global' },
  });
  expect(sent.filter(({ factors }) => factors.identity !== undefined)).toEqual([]);
});
