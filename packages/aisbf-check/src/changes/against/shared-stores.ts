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
 * True if the snapshots prove 2 separate MySQL servers. Different start times alone could also mean one server that restarted between the
 * snapshots, so both starts must precede both snapshots. UUID and host name are not enough, because a cloned server may keep both.
 */
function ranSideBySide(snapshots: readonly ConfigurationSnapshot[]): boolean {
  const [firstStartSeconds, secondStartSeconds] = snapshots.map(({ database }) => database?.startedAt);
  if (firstStartSeconds === undefined || secondStartSeconds === undefined) return false;
  if (Math.abs(firstStartSeconds - secondStartSeconds) <= MAX_DRIFT_SECONDS) return false;
  return snapshots.every(({ at }) => Math.max(firstStartSeconds, secondStartSeconds) < Date.parse(at) / 1000);
}

function databaseSharing(clusters: ComparedClusters, labels: ClusterLabels): StoreSharing {
  const { candidate, reference } = clusters;
  const [candidateDb, referenceDb] = [candidate.database, reference.database];
  if (candidateDb === undefined || referenceDb === undefined) {
    const [label, { declares }] = candidateDb === undefined ? [labels.candidate, candidate] : [labels.reference, reference];
    const isDeclared = declares.includes('mysql');
    const reason = isDeclared ? `the database of ${label} could not be identified` : `the cluster file of ${label} has no mysql`;
    return { shared: [], gaps: [{ topic: 'shared-database', reason, effect: isDeclared ? 'inconclusive' : 'warning' }] };
  }
  const isSameServer =
    candidateDb.uuid === undefined && referenceDb.uuid === undefined
      ? candidateDb.host === referenceDb.host
      : candidateDb.uuid === referenceDb.uuid;
  if (candidateDb.schema !== referenceDb.schema || !isSameServer || ranSideBySide([candidate, reference])) return NOTHING_SHARED;
  const text = `both clusters use the database ${candidateDb.schema} on one MySQL server`;
  return { shared: [{ store: 'mysql', text, isAllowed: isOneEnvironment(clusters) }], gaps: [] };
}

function prefixSharing(clusters: ComparedClusters, labels: ClusterLabels): StoreSharing {
  const [candidateRedis, referenceRedis] = [clusters.candidate.redis, clusters.reference.redis];
  const gap = (reason: string): StoreSharing => ({ shared: [], gaps: [{ topic: 'shared-prefixes', reason, effect: 'warning' }] });
  if (candidateRedis === undefined || referenceRedis === undefined)
    return gap(`the cluster file of ${candidateRedis === undefined ? labels.candidate : labels.reference} has no redis`);
  const [overlap] = candidateRedis.prefixes.flatMap((prefix) =>
    referenceRedis.prefixes
      .filter((other) => prefix.startsWith(other) || other.startsWith(prefix))
      .map((other) => `the prefix "${prefix}" of ${labels.candidate} overlaps "${other}" of ${labels.reference}`),
  );
  if (overlap === undefined) return NOTHING_SHARED;
  if (candidateRedis.server === undefined || referenceRedis.server === undefined)
    return gap(
      `${overlap}, and the Redis of ${candidateRedis.server === undefined ? labels.candidate : labels.reference} could not be identified`,
    );
  if (candidateRedis.server.db !== referenceRedis.server.db) return NOTHING_SHARED;
  if (candidateRedis.server.runId === referenceRedis.server.runId)
    return { shared: [{ store: 'redis', text: `${overlap} in one Redis database`, isAllowed: isOneEnvironment(clusters) }], gaps: [] };
  // Redis gets a new run id at each restart. Different ids therefore prove 2 servers only if the reference was read just now, not from a record.
  if (clusters.sourceKind === 'cluster-file') return NOTHING_SHARED;
  const reason = `${overlap}, and a record does not show whether this is another Redis or the same one after a restart`;
  return { shared: [], gaps: [{ topic: 'shared-prefixes', reason, effect: 'none' }] };
}

/** Clusters of one environment may share stores, so they get no `gaps`. */
export function storeSharing(clusters: ComparedClusters, labels: ClusterLabels): StoreSharing {
  const results = [databaseSharing(clusters, labels), prefixSharing(clusters, labels)];
  return {
    shared: results.flatMap(({ shared }) => shared),
    gaps: isOneEnvironment(clusters) ? [] : results.flatMap(({ gaps }) => gaps),
  };
}
