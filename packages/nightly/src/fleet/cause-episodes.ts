import { severityRank } from 'aisbf-check';
import { groupBy, maxBy, uniqBy } from 'es-toolkit';
import type { AlertEpisode } from '../alerts/due-alerts.js';
import type { Episode } from '../history/episodes.js';
import { causeKey, nodesIn } from './cause-key.js';
import { sharedTitle } from './shared-title.js';

/** The episodes of one cluster, latest first. An episode is one continuous occurrence of a finding. */
export interface ClusterEpisodes {
  readonly cluster: string;
  readonly episodes: readonly Episode[];
}

/** The episode of a cause across a fleet, from its start in the first cluster until its end in the last. */
export interface CauseEpisode extends AlertEpisode {
  /** The clusters that have the cause now or, if it is resolved, that had it. */
  readonly clusters: readonly string[];
}

interface ClusterEpisode extends Episode {
  readonly cluster: string;
}

const sorted = (times: readonly string[]): readonly string[] => times.toSorted();

function mergeEpisodes(key: string, all: readonly ClusterEpisode[]): CauseEpisode {
  const open = all.filter(({ until }) => until === null);
  const unwaived = open.filter(({ isWaived }) => !isWaived);
  // Clusters in which the cause is resolved or waived count only if there are no others.
  const relevant = unwaived.length > 0 ? unwaived : open.length > 0 ? open : all;
  const clusters = relevant.map(({ cluster }) => cluster);
  const title = sharedTitle(relevant.map((episode) => ({ title: episode.title, nodes: nodesIn(episode.fingerprint) })));
  return {
    fingerprint: key,
    title: `${title} (${clusters.length === 1 ? clusters[0] : `${clusters.length} clusters`})`,
    severity: maxBy(relevant, ({ severity }) => severityRank(severity))?.severity ?? 'error',
    from: sorted(relevant.map(({ from }) => from))[0] ?? '',
    seen: sorted(relevant.map(({ seen }) => seen)).at(-1) ?? '',
    until: open.length > 0 ? null : (sorted(all.flatMap(({ until }) => until ?? [])).at(-1) ?? null),
    runs: Math.max(...relevant.map(({ runs }) => runs)),
    before: 0,
    isWaived: open.length > 0 && unwaived.length === 0,
    clusters,
    starts: relevant.map(({ from }) => from),
  };
}

/** Merges the clusters' episodes by cause. A cause is resolved only when it is resolved in every cluster, including those that could not be run. */
export function causeEpisodesOf(fleet: readonly ClusterEpisodes[]): readonly CauseEpisode[] {
  const latestEpisodes = fleet.flatMap(({ cluster, episodes }) =>
    uniqBy(episodes, ({ fingerprint }) => fingerprint).map((episode): ClusterEpisode => ({ ...episode, cluster })),
  );
  return Object.entries(groupBy(latestEpisodes, causeKey)).map(([key, all]) => mergeEpisodes(key, all));
}
