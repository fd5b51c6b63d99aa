import type { RunRecord } from 'aisbf-check/runs';
import { addressesOf, scopeOf } from 'aisbf-check/runs';

export interface ClusterAndFilter {
  readonly name: string;
  /** The cluster's addresses. Empty if they are unknown. */
  readonly addresses: readonly string[];
  /** The run's filter as command-line options, such as `--node aisbf-3`. Empty if the run covers the whole cluster. */
  readonly scope: string;
}

/** The runs of one cluster with the same filter. The history tracks the findings of each series separately. */
export interface Series {
  /** The name that users see: `shop`, `shop --node aisbf-3`. */
  readonly id: string;
  readonly name: string;
  /** The id of the same cluster's unfiltered series. */
  readonly cluster: string;
  readonly scope: string;
}

/**
 * Returns the descriptions of the cluster in a saved run. Usually there is one. A record that was merged from several partial runs has
 * a description from each partial run, because runs on different machines may know different addresses.
 */
const clustersIn = ({ started, merged }: RunRecord): readonly RunRecord['started']['cluster'][] =>
  merged === undefined ? [started.cluster] : merged.parts.flatMap(clustersIn);

export const clusterAndFilterOf = (record: RunRecord, checks: readonly { readonly id: string }[]): ClusterAndFilter => ({
  name: record.started.cluster.name,
  addresses: [...new Set(clustersIn(record).flatMap(addressesOf))],
  scope: `${record.started.savedBy ?? ''} ${scopeOf(record.started, checks)}`.trim(),
});
