import { type FindingEpisode, trackFindingEpisodes } from './episodes.js';
import { type CaseFailureCounts, isFlaky } from './flakiness.js';
import type { RunChange } from './run-summary.js';
import type { HistoryStore, PastSeries } from './store.js';

/** The history of one series: the runs of one cluster with the same filter. */
export interface History {
  /** The id of the series: the cluster's name, followed by the filter if there is one. */
  readonly cluster: string;
  /** `from` and `to` are the starts of the first and the last run, in ISO 8601. */
  readonly from: string;
  readonly to: string;
  readonly runs: number;
  readonly lastExitCode: number;
  /** Each continuous occurrence of a finding, latest first. */
  readonly episodes: readonly FindingEpisode[];
  /** The changes in the cluster, newest first. */
  readonly changes: readonly RunChange[];
  readonly flaky: readonly CaseFailureCounts[];
  /** The other series of this cluster and of clusters with the same name, most recently run first. */
  readonly others: readonly PastSeries[];
}

export function historyOf(store: HistoryStore, id: string, since: string): History | undefined {
  const allSeries = store.series(since);
  const requestedSeries = allSeries.find((one) => one.id === id);
  const runs = store.runs(id, since);
  const [first] = runs;
  if (first === undefined || requestedSeries === undefined) return undefined;
  return {
    cluster: id,
    from: first.at,
    to: requestedSeries.at,
    runs: runs.length,
    lastExitCode: requestedSeries.exitCode,
    episodes: trackFindingEpisodes(runs),
    changes: runs.toReversed().flatMap(({ changes = [] }) => changes),
    flaky: store.failedCases(id, since).filter(isFlaky),
    others: allSeries.filter((one) => one !== requestedSeries && one.name === requestedSeries.name),
  };
}
