import { expect, it } from 'vitest';
import { diagnosedRerun, named } from '../../../testing/stored/diagnosed.js';
import { type Edit, http, instead, taking } from '../../../testing/stored/edits.js';
import type { Outcome } from '../../model/observation.js';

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
  { ms: 60_000, hasSlowWrite: false, names: ['every-node-slow: everything *'], severities: ['error'] },
  { ms: 60_000, hasSlowWrite: true, names: ['database-slow: store mysql'], severities: ['error'] },
  { ms: 1200, hasSlowWrite: true, names: ['database-slow: store mysql'], severities: ['warning'] },
  { ms: 1200, hasSlowWrite: false, names: [], severities: [] },
])('all chats take $ms ms, and MySQL shows a slow write: $hasSlowWrite', ({ ms, hasSlowWrite, names, severities }) => {
  const { findings } = diagnosedRerun({ edits: [chatsTaking(ms), processListWithSlowWrite(hasSlowWrite)] });
  expect(named(findings)).toEqual(names);
  expect(findings.map(({ severity }) => severity)).toEqual(severities);
});

it('accuses no provider that is only just late while all others are almost as slow', () => {
  const overAlpha = taking(({ factors }) => factors.candidates?.includes('alpha') === true, 5200);
  const { findings } = diagnosedRerun({ edits: [chatsTaking(2800), overAlpha] });
  expect(named(findings)).toEqual(['every-chat-fails: everything *']);
});

it.each([
  { seconds: 2, wasThere: false, names: ['database-slow: store mysql'] },
  { seconds: 1, wasThere: false, names: [] },
  { seconds: 2, wasThere: true, names: [] },
])(
  'the process list shows nothing, and a usage row is $seconds s old; it was there before the chat: $wasThere',
  ({ seconds, wasThere, names }) => {
    const read = (hasRow: boolean): Outcome => ({ kind: 'answered', answer: { kind: 'sql', rows: hasRow ? [{ seconds }] : [] } });
    const meanwhile = [false, true].map((satisfied) => ({ outcome: read(satisfied), satisfied, atMs: 0 }));
    const usageRow = instead(({ key }) => key.includes('slow writes during a chat'), {
      kind: 'answered',
      answer: { kind: 'bracket', before: [read(wasThere)], stimuli: [], meanwhile, after: [], problems: [] },
    });
    expect(named(diagnosedRerun({ edits: [chatsTaking(2200), usageRow] }).findings)).toEqual(names);
  },
);
