import { expect, test } from 'vitest';
import { CaseOutcomes } from '../../../packages/aisbf-check/src/run/vitest/case-outcomes.js';
import { type Respond, runSpecs } from './scripted-cluster.js';

const demandsToken: Respond = ({ url }) =>
  url === '/' ? {} : { status: 401, json: { error: 'Missing or invalid Authorization header.' } };

function messageInVitest(run: Awaited<ReturnType<typeof runSpecs>>): string {
  const [first = expect.fail('no test')] = run.view.cells;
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

test('a withheld stream says what to write', async () => {
  const node: Respond = () => ({ json: { providers: [] } });
  const spec = '- { name: a, as: alice, chat: { model: user-rotation/mine, prompt: Hi, stream: true } }';
  const run = await runSpecs(spec, node, { allow: ['spends'] });
  expect(messageInVitest(run)).toMatch(/was not streamed.*\n.*stream: false.*forceStream: true/);
});
