import { expect, it } from 'vitest';
import { contextWithSpec } from '../../testing/specs/simulate.js';
import { dryRunSpec } from './dry-run.js';

const ANSWER = { id: 'c1', choices: [{ message: { role: 'assistant', content: 'ok' }, finish_reason: 'stop' }] };
const CHAT = 'chat: { model: alpha/m, prompt: hi }';
const dryRun = (keys: string) => contextWithSpec(`as: alice, ${keys}`).cluster.specs?.flatMap((spec) => dryRunSpec(spec, () => ANSWER));

it.each([
  [CHAT, { model: 'alpha/m', messages: [{ role: 'user', content: 'hi' }] }],
  ['request: POST /api/v1/embeddings, json: { input: "{{unique}}" }', { input: '<unique>' }],
  ['request: POST /api/v1/embeddings, body: text', undefined],
  ['request: PUT /x, json: { a: 1 }, expect: { json: { a: 1 } }', undefined],
  ['sql: SELECT 1', undefined],
])('for %s, a lab is asked to answer %j', (keys, body) => {
  expect(dryRun(keys)).toMatchObject([{ body, unmet: [] }]);
});

it('lists the expectations and captures that an answer does not meet', () => {
  const keys = `${CHAT}, expect: { content: other, finishReason: stop, sameOnAllNodes: id }, capture: { found: id, lost: nothing }`;
  expect(dryRun(keys)).toMatchObject([{ unmet: [{ kind: 'content' }, { name: 'lost' }] }]);
});

it.each([
  ['content: "{{id}} {{lost}}"', { matcher: { equals: 'c1 {{lost}}' } }],
  ['toolCall: { name: "get_{{id}}", arguments: { a: "{{id}}" } }', { name: 'get_c1', arguments: { a: { equals: 'c1' } } }],
])('fills what an earlier step captured into %s', (expectation, filled) => {
  const steps = dryRun(`steps: [{ ${CHAT}, capture: { id: id, lost: nothing } }, { ${CHAT}, expect: { ${expectation} } }]`);
  expect(steps?.[1]?.step.expect).toMatchObject([filled]);
});
