import { expect, test } from 'vitest';
import { trackFindingEpisodes } from '../history/episodes.js';
import type { RunFinding } from '../history/run-summary.js';
import { ALL_TIME, HistoryStore } from '../history/store.js';
import { causeKey } from './cause-key.js';

const fingerprint = 'unattributed: ';

test.each([
  [['tls'], '1 failure in tls does not correlate with any component', 'tls'],
  [['tls', 'cost', 'latency'], '12 failures in tls, cost, latency do not correlate with any component', 'tls, cost, latency'],
  [['tls', 'a', 'b', 'c'], '4 failures in tls and 3 other checks do not correlate with any component', 'tls and 3 other checks'],
])('unattributed failures in %j have the same key with a reworded title as in an older history', (failedChecks, title, checks) => {
  expect(causeKey({ fingerprint, title })).toBe(`unattributed: ${checks}`);
  expect(causeKey({ fingerprint, title: 'reworded', failedChecks })).toBe(`unattributed: ${checks}`);
});

test('the key from the history has the failed checks of the latest run', () => {
  using store = new HistoryStore(':memory:');
  const addRun = (at: string, details: Pick<RunFinding, 'title' | 'failedChecks'>): void => {
    const findings = [{ id: 'unattributed', fingerprint, severity: 'error', isWaived: false, ...details } as const];
    const subject = { name: 'shop', addresses: [], scope: '' };
    store.add([{ file: at, summary: { subject, at, exitCode: 1, isWhole: true, allowed: [], findings, results: [] } }]);
  };
  const keys = (): readonly string[] => trackFindingEpisodes(store.runs('shop', ALL_TIME)).map(causeKey);
  addRun('2026-12-01T02:00:00.000Z', { title: 'reworded', failedChecks: ['tls', 'cost'] });
  expect(keys()).toEqual(['unattributed: tls, cost']);
  addRun('2026-12-02T02:00:00.000Z', { title: '1 failure in latency does not correlate with any component' });
  expect(keys()).toEqual(['unattributed: latency']);
});
