import { expect, test } from 'vitest';
import type { ReplayedResponse } from '../../../components/replay/replay.js';
import { responseHolds } from '../../../components/replay/response-holds.js';
import { vagueErrors } from './vague-errors.js';

const changesWith = (temperature: number) => ({
  fields: { max_tokens: { to: 100_000 }, temperature: { to: temperature } },
  lostMessages: 0,
  lostAttachments: 0,
  addedMessages: 0,
});
const rule = (response: ReplayedResponse) => ({ provider: 'main', model: 'large', response, changes: changesWith(1) });
const error = (message: string, status = 400) => ({ status, body: JSON.stringify({ error: { message } }) });

test.each([
  ['has no text', { status: 400 }, true],
  ['says only that the request is bad', error('Bad request'), true],
  ['says that the request is too large', error('Payload too large', 413), true],
  ['names a field that the node did not change', error('tools is not supported', 422), true],
  ['names a field that the node added', error('max_tokens is too large: 100000. The maximum is 16384'), false],
  ['quotes the limit that the node added', error('You asked for 100,000 tokens, and the maximum is 16384'), false],
  ['quotes that limit without a hint at a better one', error('Bad value: 100000'), true],
  ['quotes it among unexplained numbers', error('Invalid: 7 / 100000 / 250000'), true],
  ['has that number as its code', error('Error code 100000: the input is too long'), true],
  ['states a limit that happens to equal it', error('The prompt has 1525 tokens. The minimum for caching is 100000'), true],
  ['counts something else than tokens', error('The cache key is too long: got 100000 characters'), true],
  ['quotes only other numbers', error('The prompt has 200000 tokens, and the maximum is 16384'), true],
  ['quotes a value that is no token limit', error('At most 1 image is allowed, but got 3'), true],
])('warns of an error exactly if an unrelated change ends it: one that %s', (_case, response, isVague) => {
  expect(responseHolds(response, changesWith(1), changesWith(0.5))).toBe(!isVague);
  expect(vagueErrors([rule(response), rule(response)])).toEqual(isVague ? [expect.stringMatching(/"main\/large".*any change/)] : []);
});

test("an error that quotes the application's own limit keeps its warning", () => {
  const changes = { ...changesWith(1), fields: { temperature: { to: 1 } } };
  expect(vagueErrors([{ ...rule(error('You asked for 100000 tokens, and the maximum is 16384')), changes }])).toHaveLength(1);
});

test('a higher limit does not end a vague error of a model that has accepted the recorded one', () => {
  const withLimit = (to: number) => ({ ...changesWith(1), fields: { ...changesWith(1).fields, max_tokens: { to } } });
  const holds = (to: number, facts = {}) => responseHolds(error('Bad request'), changesWith(1), withLimit(to), facts);
  expect([holds(200_000, { acceptsLimit: true }), holds(100, { acceptsLimit: true }), holds(200_000)]).toEqual([true, false, false]);
  expect(vagueErrors([{ ...rule(error('Bad request')), acceptsLimit: true }])).toEqual([
    expect.stringContaining('so a lower max_tokens or any change of temperature turns the test green'),
  ]);
});

test.each([
  ['an error for a request that the node passed on unchanged', { ...rule({ status: 400 }), changes: { ...changesWith(1), fields: {} } }],
  ['an outage', rule(error('Unavailable', 503))],
  ['a rejected key', rule(error('Unauthorized', 401))],
  ['a wrong answer', rule({ status: 200, text: 'No idea.' })],
  ['a failure that was only inferred', { ...rule({ status: 400 }), isInferred: true as const }],
  ['an error that holds for any request', { ...rule({ status: 400 }), changes: undefined }],
])('does not warn of %s', (_case, recorded) => {
  expect(vagueErrors([recorded])).toEqual([]);
});
