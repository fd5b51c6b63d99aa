import { expect, test } from 'vitest';
import { diagnosed } from '../../../testing/stored/diagnosed.js';
import { httpOf, patched, type Where } from '../../../testing/stored/edits.js';
import { stored } from '../../../testing/stored/records.js';
import { providerSuspect } from '../facts/suspects.js';
import { ownLoadFacts } from './own-load.js';

// Three members take turns, and the key of each allows 15 requests a minute.
const record = stored('run-uses-up-rate-limit');

const factsAbout = (provider: string): readonly string[] | undefined =>
  diagnosed(record).findings.find(({ culprits }) => culprits[0]?.level === provider)?.evidence.facts;

test.each([
  ['beta', '10 chats, and up to 12 more through routes, in the 8 s'],
  ['delta', '10 chats, and up to 12 more through routes, in the 9 s'],
  ['epsilon', '11 chats, and up to 16 more through routes, in the 13 s'],
])('the finding about %s counts the chats until its first 429', (provider, load) => {
  expect(factsAbout(provider)).toContain(`the run itself may have used up the limit: it sent ${provider} ${load} until the first 429`);
});

test('the error of a built-in chat is not quoted for the specs that were then withheld', () => {
  expect(factsAbout('epsilon')?.filter((fact) => fact.includes('Error code'))).toEqual([
    'a built-in chat with epsilon: Error code: 429 - This key has reached its limit of 15 requests per minute.',
  ]);
});

const failedChats: Where = (_, observation) => httpOf(observation)?.status === 500;
const chatsWithBeta: Where = ({ factors }) => factors.provider === 'beta';

test.each([
  ['a rate limit in other words', failedChats, '429 - Slow down', 1],
  ['a used-up quota', failedChats, '429 - You exceeded your current quota', 0],
  ['another error', failedChats, '503 - Overloaded', 0],
  ['a limit that was used up before the run', chatsWithBeta, '429 - Slow down', 0],
] as const)('the run suspects its own load only if that can be the cause: %s', (_, where, error, count) => {
  const edit = patched(where, () => ({ status: 500, body: JSON.stringify({ detail: `Error code: ${error}` }) }));
  const { view } = diagnosed({ ...record, observations: record.observations.map((one) => ({ ...one, ...edit(one) })) });
  expect(ownLoadFacts(view, [providerSuspect('beta')])).toHaveLength(count);
});
