import { expect, it } from 'vitest';
import { simulate } from '../../testing/specs/simulate.js';
import { changedOutcomes, evaluateOrRecall } from './before-redaction.js';
import type { Observed } from './expect/evaluate.js';
import { withRedactedVariables } from './send/with-variables.js';

const observed = (value: string, unique = 'same', truncated = false): Observed => ({
  request: simulate('request: GET /x').steps[0] ?? expect.unreachable(),
  response: {
    kind: 'http',
    status: 200,
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ a: value }),
    truncated,
    headersMs: 1,
  },
  durationMs: 1,
  variables: { unique, node: 'n1' },
  schemas: {},
});
const HIDDEN = { kind: 'mismatch', expected: 'this json expectation to be met' };

it.each<[string, object[], Observed, Observed]>([
  ['real', [{ kind: 'met' }], observed('real'), observed('hidden')],
  ['other', [], observed('real'), observed('hidden')],
  ['hidden', [{ kind: 'mismatch', expected: 'a to be "hidden"' }], observed('real'), observed('hidden')],
  ['TOKEN', [], observed('real'), observed('TOKEN')],
  ['{ not: real }', [{ kind: 'met', hasWarning: true }], observed('real '), observed('hidden')],
  ['"{{unique}}"', [{ kind: 'met' }], observed('real', 'real'), observed('real', 'hidden')],
  ['"{{unique}} {{node}}"', [HIDDEN], observed('other', 'real'), observed('hidden n1', 'hidden')],
  ['"{{unique}}"', [], observed('other', 'real'), observed('other', 'hidden')],
])('for the expected value %s, the record keeps the real outcomes %j', (matcher, outcomes, real, redacted) => {
  const { step } = simulate(`request: GET /x, expect: { json: { a: ${matcher} } }`).steps[0]?.step?.source ?? expect.unreachable();
  expect(Object.values(changedOutcomes(step, real, redacted, ['TOKEN', 'PASSWORD']))).toMatchObject(outcomes);
});

it.each([
  [false, 'may hold a secret'],
  [true, 'is too long or may hold a secret'],
])('a recorded failure says why its value is hidden (cut off: %s)', (isCutOff, why) => {
  const evaluation = evaluateOrRecall({ kind: 'maxLatencyMs', limit: 5 }, observed('a', 'b', isCutOff), {
    kind: 'mismatch',
    expected: 'b',
  });
  expect(evaluation).toMatchObject({ received: `a value that is not shown because it ${why}` });
});

it.each([
  ['sql: "SELECT {{unique}}"', { params: ['hidden'] }],
  ['as: ops, chat: { model: alpha/m, prompt: "{{unique}}" }', { body: 'redacted' }],
  ['request: "POST /a/b/{{unique}}", effect: read, json: { a: "{{unique}}" }', { path: '/a/b/hidden', body: 'redacted' }],
])('the request of %s is recorded without the value of a secret variable', (keys, recorded) => {
  const request = simulate(keys).probes.at(-1) ?? expect.unreachable();
  const source = request.step?.source ?? expect.unreachable();
  expect(withRedactedVariables(request, { ...source, variables: { unique: 'hidden' } }, () => 'redacted')).toMatchObject(recorded);
});
