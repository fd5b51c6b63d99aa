import { describe, expect, it } from 'vitest';
import type { FindingEpisode } from '../history/episodes.js';
import { dueAlerts } from './due-alerts.js';
import type { SentAlert } from './sent-alert.js';

const at = (day: number): string => `2026-12-${String(day).padStart(2, '0')}T02:00:00.000Z`;
const episode: FindingEpisode = {
  ...{
    fingerprint: 'n3',
    title: 'n3 has no database',
    severity: 'error',
    from: at(1),
    seen: at(1),
    until: null,
    runs: 1,
    before: 0,
    isWaived: false,
  },
};
const sent = (kind: SentAlert['kind'], day = 1): readonly SentAlert[] => [{ fingerprint: 'n3', kind, severity: 'error', at: at(day) }];
const due = (episodes: readonly FindingEpisode[], told: readonly SentAlert[], day = 2) =>
  dueAlerts('shop', episodes, told, { now: new Date(at(day)), remindAfterHours: 72, findings: new Map() }).map(({ kind }) => kind);

describe('a channel', () => {
  it('gets one alert for a finding', () => {
    expect([due([episode], []), due([episode], sent('new'))]).toEqual([['new'], []]);
  });

  it('gets another alert when the finding is more severe, and a reminder after some days', () => {
    expect(due([{ ...episode, severity: 'critical' }], sent('new'))).toEqual(['worse']);
    expect([due([episode], sent('new'), 3), due([episode], sent('new'), 4)]).toEqual([[], ['reminder']]);
  });

  it('gets one alert when the finding is resolved, and a new one when it returns', () => {
    const resolved = { ...episode, until: at(2) };
    expect([due([resolved], sent('new')), due([resolved], sent('resolved'))]).toEqual([['resolved'], []]);
    expect(due([{ ...episode, from: at(3), before: 1 }, resolved], sent('resolved'))).toEqual(['new']);
  });

  it('gets no alert for a finding that is waived, or was resolved before any alert', () => {
    expect([due([{ ...episode, isWaived: true }], []), due([{ ...episode, until: at(2) }], [])]).toEqual([[], []]);
  });
});

describe('with --fail-on error, a warning', () => {
  const warning = { ...episode, severity: 'warning' } as const;
  const downgraded = { ...warning, isDowngraded: true } as const;
  const toldAsWarning = sent('new').map((alert) => ({ ...alert, severity: warning.severity }));
  const [earlier, later] = [
    { ...episode, until: at(2) },
    { ...warning, from: at(3) },
  ];

  it.for([
    ['that was always one sends nothing', [warning], [], []],
    ['that was always one ends in silence', [{ ...warning, until: at(2) }], [], []],
    ['that was an error sends no reminder', [downgraded], sent('new'), []],
    ['that was an error closes the alert when it ends', [{ ...downgraded, until: at(2) }], sent('new'), ['resolved']],
    ['does not hold back the resolution of an earlier error', [later, earlier], sent('new'), ['resolved']],
    ['that was sent with --fail-on warning stays open', [later, earlier], toldAsWarning, []],
    ['that was sent with --fail-on warning is closed', [{ ...warning, until: at(2) }], toldAsWarning, ['resolved']],
  ] as const)('%s', ([, episodes, told, kinds]) => {
    const rules = { now: new Date(at(9)), remindAfterHours: 72, failOn: 'error', findings: new Map() } as const;
    expect(dueAlerts('shop', episodes, told, rules).map(({ kind }) => kind)).toEqual(kinds);
  });
});
