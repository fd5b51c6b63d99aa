import { describe, expect, it } from 'vitest';
import { dueAlerts } from '../alerts/due-alerts.js';
import type { FindingEpisode } from '../history/episodes.js';
import { type ClusterEpisodes, mergeEpisodesByCause } from './cause-episodes.js';

const night = (day: number): string => `2026-12-${String(day).padStart(2, '0')}T02:00:00.000Z`;

/** The episode of a node that is down from one night until another. */
const down = (cluster: string, from: number, until: number | null = null): ClusterEpisodes => {
  const episode: FindingEpisode = {
    ...{ fingerprint: `node-unreachable: node ${cluster}-1`, title: `${cluster}-1 does not respond`, severity: 'error' },
    ...{ from: night(from), seen: night(from), until: until === null ? null : night(until), runs: 1, before: 0, isWaived: false },
  };
  return { cluster, episodes: [episode] };
};

const told = (fleet: readonly ClusterEpisodes[], last?: { readonly kind: 'new' | 'resolved'; readonly day: number }) => {
  const sent =
    last === undefined ? [] : [{ fingerprint: 'node-unreachable: node', kind: last.kind, severity: 'error', at: night(last.day) } as const];
  const due = dueAlerts('fleet', mergeEpisodesByCause(fleet), sent, {
    now: new Date(night(9)),
    remindAfterHours: 999,
    failOn: 'error',
    findings: new Map(),
  });
  return due.map(({ kind, title }) => `${kind}: ${title}`);
};

describe('a channel of a fleet', () => {
  it('gets one alert for a cause, however many clusters have it', () => {
    expect(told([down('eu', 8), down('us', 8), down('asia', 8)])).toEqual(['new: A node does not respond (3 clusters)']);
    expect(told([down('eu', 8), down('us', 8), down('asia', 8)], { kind: 'new', day: 8 })).toEqual([]);
  });

  it('gets another alert when twice as many clusters have the cause', () => {
    const three = [down('eu', 1), down('us', 1), down('asia', 1)];
    expect(told([...three, down('sa', 8)], { kind: 'new', day: 2 })).toEqual([]);
    expect(told([...three, down('sa', 8), down('af', 8), down('in', 8)], { kind: 'new', day: 2 })).toEqual([
      'spreading: A node does not respond (6 clusters)',
    ]);
  });

  it('gets a resolved alert once the cause is resolved in every cluster', () => {
    expect(told([down('eu', 1, 5), down('us', 1)], { kind: 'new', day: 2 })).toEqual([]);
    expect(told([down('eu', 1, 5), down('us', 1, 7)], { kind: 'new', day: 2 })).toEqual(['resolved: A node does not respond (2 clusters)']);
  });
});

describe('a cause that is a warning in some cluster', () => {
  const asWarning = ({ cluster, episodes }: ClusterEpisodes, more: Partial<FindingEpisode> = {}): ClusterEpisodes => ({
    cluster,
    episodes: episodes.map((episode) => ({ ...episode, severity: 'warning', ...more })),
  });
  const downgraded = { isDowngraded: true } as const;

  it.for([
    ['stays open while an error has only become a warning', [down('eu', 1, 5), asWarning(down('us', 1), downgraded)], []],
    ['is resolved when that warning ends', [asWarning(down('us', 1, 7), downgraded)], ['resolved']],
    ['is resolved if the rest was always a warning', [down('eu', 1, 5), asWarning(down('us', 1))], ['resolved']],
    ['stays open while an error lasts', [down('eu', 1), down('asia', 1, 5), asWarning(down('us', 1))], []],
  ] as const)('%s', ([, fleet, kinds]) => {
    expect(told(fleet, { kind: 'new', day: 2 }).map((line) => line.split(':')[0])).toEqual(kinds);
  });

  it('opens no alert', () => {
    expect(told([asWarning(down('eu', 8)), asWarning(down('us', 8))])).toEqual([]);
  });
});
