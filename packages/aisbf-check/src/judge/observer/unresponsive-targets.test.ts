import { expect, test } from 'vitest';
import type { Observation, Outcome } from '../../model/observation.js';
import { seenOf } from '../judge.js';
import { unresponsiveTargets } from './unresponsive-targets.js';

const time = { name: 'time' } as const;
const sql = { sql: 'SELECT 1', params: [] };

function observations(kind: 'redis' | 'sql', count: number, durationMs: number, outcome: Outcome): readonly Observation[] {
  return Array.from({ length: count }, (_, nth): Observation => {
    const own = { key: `${kind} ${nth} ${durationMs}`, effect: 'read', factors: {} } as const;
    const question = kind === 'redis' ? ({ kind, ...own, op: time } as const) : ({ kind, ...own, ...sql, account: 'read' } as const);
    return { question, outcome, attempt: 1, round: 1, at: '', atMs: 0, durationMs };
  });
}

const silence: Outcome = { kind: 'unanswered', class: 'store-timeout', message: '' };
const rows: Outcome = { kind: 'answered', answer: { kind: 'sql', rows: [] } };

test('finds a target that never responds while others do', () => {
  const responses = observations('sql', 10, 500, rows);
  expect(unresponsiveTargets(seenOf([...responses, ...observations('redis', 2, 5200, silence)]))).toEqual(new Set(['redis']));
});

test.each([
  ['one silence is chance', [...observations('sql', 10, 500, rows), ...observations('redis', 1, 5200, silence)]],
  ['nobody responds', observations('redis', 9, 5200, silence)],
  [
    'it responded once',
    [...observations('sql', 10, 500, rows), ...observations('redis', 4, 5200, silence), ...observations('redis', 1, 900, rows)],
  ],
])('%s: none', (_, sent) => expect(unresponsiveTargets(seenOf(sent))).toEqual(new Set()));
