import { severityRank } from 'aisbf-check';
import { groupBy, maxBy, uniqBy } from 'es-toolkit';
import type { ToldEpisode } from '../alerts/due-alerts.js';
import type { Episode } from '../history/episodes.js';
import { causeKey, nodesIn } from './cause-key.js';
import { sharedTitle } from './shared-title.js';

/** What became of the findings of one cluster, the latest first. */
export interface ClusterEpisodes {
  readonly cluster: string;
  readonly episodes: readonly Episode[];
}

/** A cause over all clusters, from the first that had it to the last. */
export interface CauseEpisode extends ToldEpisode {
  /** Those that have it now; of a resolved one, those that had it. */
  readonly clusters: readonly string[];
}

interface Placed extends Episode {
  readonly cluster: string;
}

const sorted = (times: readonly string[]): readonly string[] => times.toSorted();

function together(key: string, all: readonly Placed[]): CauseEpisode {
  const open = all.filter(({ until }) => until === null);
  const live = open.filter(({ isWaived }) => !isWaived);
  // A cluster in which it is over says nothing of the others.
  const told = live.length > 0 ? live : open.length > 0 ? open : all;
  const clusters = told.map(({ cluster }) => cluster);
  const title = sharedTitle(told.map((episode) => ({ title: episode.title, nodes: nodesIn(episode.fingerprint) })));
  return {
    fingerprint: key,
    title: `${title} (${clusters.length === 1 ? clusters[0] : `${clusters.length} clusters`})`,
    severity: maxBy(told, ({ severity }) => severityRank(severity))?.severity ?? 'error',
    from: sorted(told.map(({ from }) => from))[0] ?? '',
    seen: sorted(told.map(({ seen }) => seen)).at(-1) ?? '',
    until: open.length > 0 ? null : (sorted(all.flatMap(({ until }) => until ?? [])).at(-1) ?? null),
    runs: Math.max(...told.map(({ runs }) => runs)),
    before: 0,
    isWaived: open.length > 0 && live.length === 0,
    ...{ clusters, starts: told.map(({ from }) => from) },
  };
}

/**
 * What became of each cause over all clusters. It is over when it is over in every cluster: one that could not be run keeps it as it was.
 */
export function causeEpisodesOf(fleet: readonly ClusterEpisodes[]): readonly CauseEpisode[] {
  const placed = fleet.flatMap(({ cluster, episodes }) =>
    uniqBy(episodes, ({ fingerprint }) => fingerprint).map((episode): Placed => ({ ...episode, cluster })),
  );
  return Object.entries(groupBy(placed, causeKey)).map(([key, all]) => together(key, all));
}
