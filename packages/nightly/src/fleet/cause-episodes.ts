import { severityRank } from 'aisbf-check/runs';
import { groupBy, maxBy, partition, uniqBy } from 'es-toolkit';
import type { AlertEpisode } from '../alerts/due-alerts.js';
import { type FindingEpisode, isLastingWarning } from '../history/episodes.js';
import { causeKey, nodesInFingerprint } from './cause-key.js';
import { sharedTitle } from './shared-title.js';

export interface ClusterEpisodes {
  readonly cluster: string;
  readonly episodes: readonly FindingEpisode[];
}

/** The episode of a cause across a fleet, from its start in the first cluster until its end in the last. */
export interface CauseEpisode extends AlertEpisode {
  /** The clusters that have the cause now or, if it is resolved, that had it. */
  readonly clusters: readonly string[];
}

interface ClusterEpisode extends FindingEpisode {
  readonly cluster: string;
}

const earliest = (isoTimes: readonly string[]): string | undefined => isoTimes.toSorted()[0];
const latest = (isoTimes: readonly string[]): string | undefined => isoTimes.toSorted().at(-1);

/** The list must not be empty. */
function mergeEpisodes(key: string, clusterEpisodes: readonly ClusterEpisode[]): CauseEpisode {
  const open = clusterEpisodes.filter(({ until }) => until === null);
  const tested = open.filter(({ untestedSince }) => untestedSince === undefined);
  const unwaived = tested.filter(({ isWaived }) => !isWaived);
  // The result describes the open episodes that the user has not waived. Without any, it describes the open episodes, or else all.
  const relevant = [unwaived, open].find((episodes) => episodes.length > 0) ?? clusterEpisodes;
  const endTimes = clusterEpisodes.map(({ until }) => until).filter((until) => until !== null);
  const clusters = relevant.map(({ cluster }) => cluster);
  const lastEnded = relevant.filter(({ until }) => until === latest(endTimes));
  const removed = lastEnded.flatMap((episode) => (episode.removed ?? []).map((suspect) => `${suspect} in ${episode.cluster}`));
  const title = sharedTitle(relevant.map((episode) => ({ title: episode.title, nodes: nodesInFingerprint(episode.fingerprint) })));
  const severity = maxBy(relevant, (episode) => severityRank(episode.severity))?.severity ?? 'error';
  return {
    fingerprint: key,
    title: `${title} (${clusters.length === 1 ? clusters[0] : `${clusters.length} clusters`})`,
    severity,
    from: earliest(relevant.map(({ from }) => from)) ?? '',
    seen: latest(relevant.map(({ seen }) => seen)) ?? '',
    until: open.length > 0 ? null : (latest(endTimes) ?? null),
    untestedSince: tested.length > 0 ? undefined : latest(open.flatMap(({ untestedSince }) => untestedSince ?? [])),
    ...(removed.length > 0 && { removed }),
    runs: Math.max(...relevant.map(({ runs }) => runs)),
    before: Math.max(...relevant.map(({ before }) => before)),
    isWaived: open.length > 0 && unwaived.length === 0,
    ...(severity === 'warning' && !open.every(isLastingWarning) && { isDowngraded: true }),
    clusters,
    starts: relevant.map(({ from }) => from),
  };
}

/** A cluster that only ever had a warning opened no alert, so it does not keep the alert of a repaired cluster open. */
function withoutMereWarnings(clusterEpisodes: readonly ClusterEpisode[]): readonly ClusterEpisode[] {
  const [ended, open] = partition(clusterEpisodes, ({ until }) => until !== null);
  return ended.length > 0 && open.every(isLastingWarning) ? ended : clusterEpisodes;
}

/** A cause is resolved only when it is resolved in every cluster. A cluster that could not be run keeps its open episodes. */
export function mergeEpisodesByCause(fleet: readonly ClusterEpisodes[], failOn: 'error' | 'warning' = 'error'): readonly CauseEpisode[] {
  const latestEpisodes = fleet.flatMap(({ cluster, episodes }) =>
    uniqBy(episodes, ({ fingerprint }) => fingerprint).map((episode): ClusterEpisode => ({ ...episode, cluster })),
  );
  return Object.entries(groupBy(latestEpisodes, causeKey)).map(([key, all]) =>
    mergeEpisodes(key, failOn === 'error' ? withoutMereWarnings(all) : all),
  );
}
