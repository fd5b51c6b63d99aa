import { expect, test } from 'vitest';
import type { DatedRun } from './episodes.js';
import { historySection } from './history-section.js';
import type { RunFinding } from './run-summary.js';

const START = Date.parse('2026-12-01T03:00:00Z');

const finding = (title: string, overrides: Partial<RunFinding> = {}): RunFinding => ({
  id: 'node-down',
  title,
  fingerprint: title,
  severity: 'error',
  isWaived: false,
  ...overrides,
});
const runAt = (seconds: number, ...findings: readonly RunFinding[]): DatedRun => ({
  at: new Date(START + seconds * 1_000).toISOString(),
  isWhole: true,
  findings,
});
const captures = (page: string, pattern: RegExp) => [...page.matchAll(pattern)].map(([, text]) => text);

test('a short fault has short durations', async () => {
  const page = await historySection([runAt(0), runAt(300, finding('down')), runAt(320)], [], 30);
  expect(page).toContain('<td>within 5 min</td><td>after 20 s</td>');
});

test('runs of one minute have a bar each, and the legend explains every colour', async () => {
  const runs = [runAt(0, finding('down')), runAt(10, finding('down', { isWaived: true })), { ...runAt(20), isWhole: false }, runAt(30)];
  const page = await historySection(runs, [], 30);
  const colours = ['fail', 'waived', 'unknown', 'pass'];
  expect(captures(page, /<rect class="(\w+)"/g)).toEqual(colours);
  expect(captures(page, /class="swatch (\w+)"/g)).toEqual(colours);
  expect(captures(page, / x="([\d.]+)"/g).map(Number)).toEqual([312, 324, 336, 348]);
});

test('open errors come first, and resolved findings last', async () => {
  const open = [finding('b waived', { isWaived: true }), finding('c warning', { severity: 'warning' }), finding('d error')];
  const page = await historySection([runAt(0, finding('a resolved')), runAt(60, ...open)], [], 30);
  expect(captures(page, /<th scope="row">([^<]+)/g)).toEqual(['d error', 'c warning', 'b waived', 'a resolved']);
});
