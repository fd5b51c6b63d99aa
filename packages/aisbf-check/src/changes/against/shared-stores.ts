import type { ComparedClusters, ConfigurationSnapshot } from '../../model/configuration-snapshot.js';
import { MAX_DRIFT_SECONDS } from '../clock-drift.js';
import type { ClusterLabels, ComparisonGap, SharedStore } from './comparison.js';

interface StoreSharing {
  readonly shared: readonly SharedStore[];
  readonly gaps: readonly ComparisonGap[];
}

const NOTHING_SHARED: StoreSharing = { shared: [], gaps: [] };

const isOneEnvironment = ({ candidate, reference }: ComparedClusters): boolean =>
  candidate.environment.toLowerCase() === reference.environment.toLowerCase();

/** A cloned MySQL server may keep the UUID and host name of its origin. Different start times while both were running prove that there are 2. */
function ranSideBySide(snapshots: readonly ConfigurationSnapshot[]): boolean {
  const [first, second] = snapshots.map(({ database }) => database?.startedAt);
  if (first === undefined || second === undefined || Math.abs(first - second) <= MAX_DRIFT_SECONDS) return false;
  return snapshots.every(({ at }) => Math.max(first, second) < Date.parse(at) / 1000);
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
