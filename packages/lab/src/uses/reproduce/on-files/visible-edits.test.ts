import { expect, test } from 'vitest';
import type { ReplayedResponse } from '../../../components/replay/replay.js';
import type { AnsweredCall } from '../../../components/replay/replayer.js';
import { rejectsKey } from './specs-on-files.js';
import { visibleEditLines, visibleEdits } from './visible-edits.js';

const MEMBER = { provider: 'main', model: 'large' };
const OTHER_MEMBER = 'a route that calls another provider, model or endpoint in place of "main/large"';
const changes = { fields: { max_tokens: { to: 9000 }, temperature: { to: 1 } }, lostMessages: 0, lostAttachments: 0, addedMessages: 0 };

const error = (status: number, message: string) => ({ status, body: JSON.stringify({ error: { message } }) });
const setting = (parts: string) => `a setting that changes ${parts} in the request to "main/large"`;

function aCall(response?: ReplayedResponse): AnsweredCall {
  const rule = response && { ...MEMBER, response };
  return { ...MEMBER, sent: {}, node: 'n1', limit: 9000, changes, rule, assumed: undefined, choice: undefined, withoutLimit: [] };
}

test.each([
  ['an outage', error(503, 'Overloaded'), []],
  ['an error that names a field', error(400, 'max_tokens is too large'), [setting('max_tokens or a field that the error names')]],
  ['an error that names none', error(400, 'Bad request'), [setting('max_tokens or temperature or a field that the error names')]],
  ['a wrong reply', { status: 200, text: 'No idea.' }, [setting('temperature')]],
])('lists the edits that end %s', (_case, response, settings) => {
  expect(visibleEdits([aCall(response), aCall(response)], [])).toEqual([OTHER_MEMBER, ...settings]);
});

test('lists the edits that an assumption accepts', () => {
  expect(visibleEdits([{ ...aCall(), choice: 'thorough' }], [{ contains: 'Hi', text: 'Hel', tokens: 512 }])).toEqual([
    'a token limit of at least 512',
    'a repair of the rotation "thorough", or an autoselect without it',
  ]);
});

test('says nothing if the files alone give the failure', () => {
  expect(visibleEditLines(visibleEdits([aCall()], []))).toEqual([]);
});

test.each([
  [{ status: 401 }, true],
  [error(400, 'API key expired. Please renew the API key.'), true],
  [error(403, 'Incorrect API key provided'), true],
  [error(403, 'Your trial has expired'), false],
  [error(503, 'Overloaded'), false],
  [{ status: 200, body: 'The message "invalid API key" means that you need a new one.' }, false],
])('the response %j rejects a key: %s', (response, isRejection) => {
  expect(rejectsKey({ ...MEMBER, response })).toBe(isRejection);
});
