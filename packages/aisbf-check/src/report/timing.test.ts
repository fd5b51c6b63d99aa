import { expect, test } from 'vitest';
import { aCheck, aFinding, httpRequest, observed, viewOf } from '../../testing/report/a-view.js';
import type { Observation } from '../model/observation.js';
import { buildDocument } from './build-document.js';
import { criticalPath } from './critical-path.js';
import { renderTiming } from './timing.js';

const probe = (name: string, atMs: number, durationMs: number, more: Partial<Observation> = {}): Observation => ({
  ...observed(httpRequest('n1', { key: name })),
  outcome: { kind: 'answered', answer: { kind: 'redis' } },
  atMs,
  durationMs,
  ...more,
});

const silence: Observation['outcome'] = { kind: 'unanswered', class: 'headers-timeout', message: 'nothing came' };
const run = [
  probe('first', 10, 100),
  probe('beside it', 10, 50),
  probe('second', 120, 1_000, { outcome: silence }),
  probe('beside both', 60, 200),
  probe('third', 1_500, 40),
];

test('the critical path is the chain of probes that the end of the run waited for', () => {
  expect(criticalPath(run).map(({ observation: { question }, gapMs }) => [question.key, gapMs])).toEqual([
    ['first', 10],
    ['second', 10],
    ['third', 380],
  ]);
  expect(criticalPath([])).toEqual([]);
});

test('the totals follow the critical path, and the longest probes are listed in time order', () => {
  const view = viewOf([], run);
  const ended = { type: 'run-ended', at: '', durationMs: 1_600, spent: { requests: 5, completions: 0 } } as const;
  const document = buildDocument(view, { findings: [aFinding()], explained: new Set() }, { checks: [aCheck('node-health')], record: null });
  const lines = renderTiming({ ...view, record: { ...view.record, ended } }, document).split('\n');
  expect(lines.map((line) => line.trim())).toEqual([
    '1.6 s  shop: n2 does not answer',
    '0.1 s  waiting for responses',
    '1.0 s  waiting for probes that got no response',
    '0.5 s  between probes, on this machine',
    '',
    'The critical path has 3 probes, each sent after the one before it ended. The longest, in order:',
    '0.1 s  at 0.0 s  first',
    '1.0 s  at 0.1 s  second  (no response)',
    '0.0 s  at 1.5 s  third',
    '',
  ]);
});
