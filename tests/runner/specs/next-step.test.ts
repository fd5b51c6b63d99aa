import { expect, test } from 'vitest';
import { CaseOutcomes } from '../../../packages/aisbf-check/src/vitest/case-outcomes.js';
import { type Respond, runSpecs } from './scripted-cluster.js';

const demandsToken: Respond = ({ url }) =>
  url === '/' ? {} : { status: 401, json: { error: 'Missing or invalid Authorization header.' } };

function messageInVitest(run: Awaited<ReturnType<typeof runSpecs>>): string {
  const [first = expect.fail('no test')] = run.view.cases;
  return new CaseOutcomes(run, { withAllure: false }).outcomeOf(first.id).message;
}

test.each([
  ['', 'fail', true],
  ['on: balancer', 'fail', true],
  ['on: n1', 'fail', true],
  ['as: ops', 'fail', false],
  ['headers: { authorization: wrong-token }', 'fail', false],
  ['expect: { status: 401 }', 'pass', false],
])('after a 401, a spec with { %s } has the verdict %s, and is told to add as: %s', async (keys, verdict, isTold) => {
  const run = await runSpecs(`- { name: a, request: GET /health, ${keys} }`, demandsToken, { balancer: demandsToken });
  expect(run.document.verdict).toBe(verdict);
  for (const text of [JSON.stringify(run.document.findings), messageInVitest(run)]) expect(text.includes('as: IDENTITY')).toBe(isTold);
});

const answersPreflights: Respond = (request) => (request.method === 'OPTIONS' ? { status: 204, text: '' } : demandsToken(request));
const demandsLogin: Respond = () => ({ status: 401, headers: { 'content-type': 'text/html' }, text: '<html>Log in</html>' });

test.each([
  ['on: balancer', demandsToken, /^Have the balancer answer OPTIONS/],
  ['on: balancer', demandsLogin, /^Have the balancer answer OPTIONS/],
  ['on: all', demandsLogin, /^Have the balancer answer OPTIONS.*`on: balancer`/],
  ['on: all', demandsToken, /^Have the balancer answer OPTIONS.*`on: balancer`/],
  ['on: n1', demandsToken, /^Have the balancer answer OPTIONS.*`on: balancer`/],
  ['on: all', answersPreflights, /^Have the balancer answer OPTIONS.*`on: balancer`/],
])('after a 401 for OPTIONS with { %s }, the balancer is to answer preflights (%#)', async (keys, balancer, advice) => {
  const run = await runSpecs(`- { name: a, request: OPTIONS /api/v1/chat/completions, ${keys} }`, demandsToken, { balancer });
  expect(run.document.findings).toMatchObject([{ firstCheck: expect.stringMatching(advice) }]);
  expect(messageInVitest(run)).not.toContain('as: IDENTITY');
});

test('another status for OPTIONS gets no advice about preflights', async () => {
  const run = await runSpecs('- { name: a, request: OPTIONS /api/models }', () => ({
    status: 405,
    json: { detail: 'Method Not Allowed' },
  }));
  expect(run.document.findings).toMatchObject([{ firstCheck: expect.not.stringContaining('preflight') }]);
});

test('a withheld stream says what to write', async () => {
  const node: Respond = () => ({ json: { providers: [] } });
  const spec = '- { name: a, as: alice, chat: { model: user-rotation/mine, prompt: Hi, stream: true } }';
  const run = await runSpecs(spec, node, { allow: ['spends'] });
  expect(messageInVitest(run)).toMatch(/was not streamed.*\n.*forceStream: true.*does not stream.*stream: false/);
});
