import { allChecks, assess, MARKER_IN_JSON } from 'aisbf-check/runs';
import { expect, test } from 'vitest';
import { stored } from '../../../packages/aisbf-check/testing/stored/records.js';
import { anonymise } from '../../../packages/lab/src/uses/reproduce/anonymise.js';
import { applicationRequests } from '../../../packages/lab/src/uses/reproduce/application/application-requests.js';
import { planReproduction } from '../../../packages/lab/src/uses/reproduce/plan-reproduction.js';

const assessed = (name: string) => assess(stored(name), allChecks, { now: new Date() });
const CHAT = { method: 'POST', path: '/api/u/admin/chat/completions', identity: 'admin', expected: { chat: 'plain' } };

test.each([
  ['a chat that failed on one node', 'node-errors-with-readme', [{ ...CHAT, recordedStatus: 500 }]],
  ['a chat that was withheld on one node', 'node-errors-with-two-tokens', [{ ...CHAT, recordedStatus: undefined }]],
  [
    'a failed request, and not the chat that passed',
    'token-lacks-mcp-scope',
    [{ method: 'GET', path: '/mcp/u/alice/tools', identity: 'alice', recordedStatus: 403, expected: { chat: undefined } }],
  ],
  ['nothing for a finding of checks alone', 'redis-full', []],
])('the application sends %s', (_name, record, requests) => {
  expect(planReproduction(assessed(record)).requests).toMatchObject(requests);
});

test.each([
  ['the failed step of a spec', 'read', [{ ...CHAT, step: 2 }]],
  ['no step that may need what an earlier one has changed', 'mutates', []],
] as const)('the application sends %s', (_name, effect, requests) => {
  const { view } = assessed('node-errors-with-readme');
  const specs = (view.ctx.cluster.specs ?? []).map((spec) => {
    const earlier = spec.steps.map((step) => ({ ...step, effect, expect: [], at: { ...step.at, line: 0 } }));
    return { ...spec, steps: [...earlier, ...spec.steps] };
  });
  const ctx = { ...view.ctx, cluster: { ...view.ctx.cluster, specs } };
  expect(applicationRequests({ ...view, ctx }, { failedOnCache: [], omitsPassed: false })).toMatchObject(requests);
});

test('an anonymised request has the names of its lab, and still bypasses the cache', () => {
  const { requests, shape } = anonymise(planReproduction(assessed('node-errors-with-readme'), { isAnonymous: true }));
  expect(shape.spec.identities.map(({ id }) => id)).toContain(requests[0]?.identity);
  expect(JSON.stringify(requests)).toMatch(MARKER_IN_JSON);
  expect(JSON.stringify(requests)).not.toMatch(/admin|support-private-rotation/);
});

test('an anonymised lab has no request of a spec that passed', () => {
  expect(planReproduction(assessed('node-errors-with-two-tokens'), { isAnonymous: true }).requests).toEqual([]);
});
