/** Detects whether the cluster under test (the candidate) uses the same MySQL database or Redis keys as another cluster (the reference). */

import type { ComparedClusters, ConfigurationSnapshot } from '../../model/configuration-snapshot.js';
import { MAX_DRIFT_SECONDS } from '../clock-drift.js';
import type { ClusterLabels, ComparisonGap, SharedStore } from './comparison.js';

interface StoreSharing {
  readonly shared: readonly SharedStore[];
  /** The stores for which sharing could not be determined. */
  readonly gaps: readonly ComparisonGap[];
}

const NOTHING_SHARED: StoreSharing = { shared: [], gaps: [] };

const isOneEnvironment = ({ candidate, reference }: ComparedClusters): boolean =>
  candidate.environment.toLowerCase() === reference.environment.toLowerCase();

/**
 * True if the snapshots show 2 separate MySQL servers: their start times differ, and both had started before either snapshot was taken,
 * which rules out a restart. UUID and host name cannot show this, because a cloned server may keep both.
 */
function ranSideBySide(snapshots: readonly ConfigurationSnapshot[]): boolean {
  const [firstStartSeconds, secondStartSeconds] = snapshots.map(({ database }) => database?.startedAt);
  if (firstStartSeconds === undefined || secondStartSeconds === undefined) return false;
  if (Math.abs(firstStartSeconds - secondStartSeconds) <= MAX_DRIFT_SECONDS) return false;
  return snapshots.every(({ at: takenAt }) => Math.max(firstStartSeconds, secondStartSeconds) < Date.parse(takenAt) / 1000);
}

function databaseSharing(clusters: ComparedClusters, labels: ClusterLabels): StoreSharing {
  const { candidate, reference } = clusters;
  const [ours, theirs] = [candidate.database, reference.database];
  if (ours === undefined || theirs === undefined) {
    const [label, { declares }] = ours === undefined ? [labels.candidate, candidate] : [labels.reference, reference];
    const isDeclared = declares.includes('mysql');
    const reason = isDeclared ? `the database of ${label} could not be identified` : `the cluster file of ${label} has no mysql`;
    return { shared: [], gaps: [{ topic: 'shared-database', reason, effect: isDeclared ? 'inconclusive' : 'warning' }] };
  }
  const isSameServer = ours.uuid === undefined && theirs.uuid === undefined ? ours.host === theirs.host : ours.uuid === theirs.uuid;
  if (ours.schema !== theirs.schema || !isSameServer || ranSideBySide([candidate, reference])) return NOTHING_SHARED;
  const text = `both clusters use the database ${ours.schema} on one MySQL server`;
  return { shared: [{ store: 'mysql', text, isAllowed: isOneEnvironment(clusters) }], gaps: [] };
}

/** Redis keys are shared if the key prefixes overlap within the same database of the same server. */
function prefixSharing(clusters: ComparedClusters, labels: ClusterLabels): StoreSharing {
  const [ours, theirs] = [clusters.candidate.redis, clusters.reference.redis];
  const gap = (reason: string): StoreSharing => ({ shared: [], gaps: [{ topic: 'shared-prefixes', reason, effect: 'warning' }] });
  if (ours === undefined || theirs === undefined)
    return gap(`the cluster file of ${ours === undefined ? labels.candidate : labels.reference} has no redis`);
  const [overlap] = ours.prefixes.flatMap((prefix) =>
    theirs.prefixes
      .filter((other) => prefix.startsWith(other) || other.startsWith(prefix))
      .map((other) => `the prefix "${prefix}" of ${labels.candidate} overlaps "${other}" of ${labels.reference}`),
  );
  if (overlap === undefined) return NOTHING_SHARED;
  if (ours.server === undefined || theirs.server === undefined)
    return gap(`${overlap}, and the Redis of ${ours.server === undefined ? labels.candidate : labels.reference} could not be identified`);
  if (ours.server.db !== theirs.server.db) return NOTHING_SHARED;
  if (ours.server.runId === theirs.server.runId)
    return { shared: [{ store: 'redis', text: `${overlap} in one Redis database`, isAllowed: isOneEnvironment(clusters) }], gaps: [] };
  // The run id of Redis changes at a restart. Different ids prove 2 servers only if the reference was read live, from its cluster file.
  if (clusters.sourceKind === 'cluster-file') return NOTHING_SHARED;
  const reason = `${overlap}, and a record does not show whether this is another Redis or the same one after a restart`;
  return { shared: [], gaps: [{ topic: 'shared-prefixes', reason, effect: 'none' }] };
}

/** Finds the MySQL database and Redis prefixes that both clusters use. Within one environment sharing is allowed, so unidentified stores are not reported. */
export function storeSharing(clusters: ComparedClusters, labels: ClusterLabels): StoreSharing {
  const results = [databaseSharing(clusters, labels), prefixSharing(clusters, labels)];
  return {
    shared: results.flatMap(({ shared }) => shared),
    gaps: isOneEnvironment(clusters) ? [] : results.flatMap(({ gaps }) => gaps),
  };
}
