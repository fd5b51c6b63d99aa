import { expect, it } from 'vitest';
import { trackFindingEpisodes } from '../history/episodes.js';
import type { RunFinding } from '../history/run-summary.js';
import { ALL_TIME, HistoryStore } from '../history/store.js';
import { dueAlerts } from './due-alerts.js';
import type { SentAlert } from './sent-alert.js';

const finding = (fingerprint: string, more: Partial<RunFinding> = {}): RunFinding => ({
  fingerprint,
  id: '',
  title: '',
  severity: 'error',
  isWaived: false,
  ...more,
});

const drift = finding('node-config-differs: node n1');
const link = finding('node-cannot-reach-provider: node n2,provider beta');
const joined = finding('node-config-differs: node n2', { replaces: [drift.fingerprint, link.fingerprint] });

/** Returns the kinds of the alerts that are sent after each run. */
function alertsAfter(...runs: readonly (readonly RunFinding[])[]): readonly string[] {
  using store = new HistoryStore(':memory:');
  const subject = { name: 'shop', addresses: [], scope: '' };
  const sent: SentAlert[] = [];
  return runs.map((findings, index) => {
    const at = `2026-12-0${index + 1}T02:00:00.000Z`;
    store.add([{ file: at, summary: { subject, at, exitCode: 1, isWhole: true, allowed: [], findings, results: [] } }]);
    const rules = { now: new Date(at), remindAfterHours: 1000, findings: new Map() };
    const due = dueAlerts('shop', trackFindingEpisodes(store.runs('shop', ALL_TIME)), sent, rules);
    sent.unshift(...due.map((alert) => ({ ...alert, at })));
    return due.map(({ kind }) => kind).join();
  });
}

it('a finding that joins two open ones opens no third alert, and its repair resolves both', () => {
  expect(alertsAfter([drift, link], [joined], [joined], [])).toEqual(['new,new', '', '', 'resolved,resolved']);
  const slow = (nodes: string) => finding(`node-slow: ${nodes}`);
  expect(alertsAfter([slow('node n1'), slow('node n2')], [slow('node n1,node n2')])).toEqual(['new,new', '']);
});

it.each([
  ['a warning', { severity: 'warning' }, { severity: 'warning', isWaived: false, isDowngraded: true }],
  ['waived', { isWaived: true }, { severity: 'error', isWaived: true }],
] as const)('a finding that has spread is %s while the wider one is', (_, keys, expected) => {
  const [part, whole] = [finding('node-slow: node n1'), finding('node-slow: node n1,node n2')];
  const partAfter = (...nights: readonly RunFinding[]) =>
    trackFindingEpisodes(nights.map((one, index) => ({ at: String(index), isWhole: true, findings: [one] }))).find(
      ({ fingerprint }) => fingerprint === part.fingerprint,
    );
  expect(partAfter(part, { ...whole, ...keys })).toMatchObject({ ...expected, until: null });
  expect(partAfter(part, { ...whole, ...keys }, whole)).toMatchObject({ severity: 'error', isWaived: false, until: null });
});

it.each([
  ['a new part', [drift], joined],
  ['a higher severity', [drift, link], { ...joined, severity: 'critical' }],
  ['waivers that have ended', [drift, link].map((part) => ({ ...part, isWaived: true })), joined],
  ['a second pod', [finding('node-slow: node pods-*')], finding('node-slow: node pods-*,node pods-*')],
] as const)('a merged finding with %s is new', (_, before, merged) => {
  expect(alertsAfter(before, [merged])[1]).toBe('new');
});
