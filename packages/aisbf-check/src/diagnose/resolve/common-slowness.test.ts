import { expect, it } from 'vitest';
import { diagnosedRerun, named } from '../../../testing/stored/diagnosed.js';
import { type Edit, http, instead, taking } from '../../../testing/stored/edits.js';

const chatsTaking = (ms: number): Edit => taking(http({ chat: true }), ms);

const processListWithSlowWrite = (satisfied: boolean): Edit =>
  instead(({ key }) => key.includes('slow writes during a chat'), {
    kind: 'answered',
    answer: {
      kind: 'bracket',
      before: [],
      stimuli: [],
      meanwhile: [{ outcome: { kind: 'answered', answer: { kind: 'sql', rows: satisfied ? [{ seconds: 1 }] : [] } }, satisfied, atMs: 0 }],
      after: [],
      problems: [],
    },
  });

it.each([
  [60_000, false, [expect.stringMatching(/^every-chat-fails: /)], ['error']],
  [60_000, true, ['database-slow: store mysql'], ['error']],
  [1200, true, ['database-slow: store mysql'], ['warning']],
  [1200, false, [], []],
])('all chats take %i ms, and MySQL shows a slow write: %s', (ms, hasSlowWrite, names, severities) => {
  const { findings } = diagnosedRerun({ edits: [chatsTaking(ms), processListWithSlowWrite(hasSlowWrite)] });
  expect(named(findings)).toEqual(names);
  expect(findings.map(({ severity }) => severity)).toEqual(severities);
});
