import { type Document, type Finding, fingerprintOf, severityRank } from 'aisbf-check/runs';
import { groupBy, orderBy, pick } from 'es-toolkit';
import { causeKey } from './cause-key.js';
import type { ClusterOutcome } from './cluster-outcome.js';
import { correlationsOf } from './correlation.js';
import type { FleetCause } from './fleet-document-schema.js';
import { sharedTitle } from './shared-title.js';

interface ClusterFinding {
  readonly cluster: string;
  readonly finding: Finding;
}

const suspectedNodes = ({ culprits }: Finding): string[] => culprits.filter(({ factor }) => factor === 'node').map(({ level }) => level);

const isUnwaived = ({ finding }: ClusterFinding): boolean => finding.waived === null;

/** Returns whether a run could have detected a finding, given the ids of the checks that detect the finding. */
function couldHaveDetected({ checks }: Document, checkIds: ReadonlySet<string>): boolean {
  // A finding without checks concerns the cluster file, which every run examines.
  if (checkIds.size === 0) return true;
  return checks.some(({ id, cells }) => checkIds.has(id) && cells.pass + cells.fail > 0);
}

function causeOf(key: string, clusterFindings: readonly ClusterFinding[], outcomes: readonly ClusterOutcome[]): FleetCause {
  const sorted = orderBy(clusterFindings, [isUnwaived, ({ finding }) => severityRank(finding.severity)], ['desc', 'desc']);
  const [first] = sorted;
  if (first === undefined) throw new Error('Failed to group findings: there is none. Please report this.');
  const { finding } = first;
  const affectedClusters = new Set(clusterFindings.map(({ cluster }) => cluster));
  const checkIds = new Set(clusterFindings.flatMap((one) => one.finding.checks));
  // Only clusters in which the cause could have been detected are compared.
  const comparableClusters = outcomes.filter(
    ({ cluster, run }) => affectedClusters.has(cluster) || (run !== undefined && couldHaveDetected(run.document, checkIds)),
  );
  return {
    key,
    finding: finding.id,
    severity: finding.severity,
    layer: finding.layer,
    fix: finding.fix,
    title: sharedTitle(clusterFindings.map((member) => ({ title: member.finding.title, nodes: suspectedNodes(member.finding) }))),
    clusters: sorted.map((member) => ({
      cluster: member.cluster,
      nodes: suspectedNodes(member.finding),
      isWaived: !isUnwaived(member),
    })),
    evaluated: comparableClusters.length,
    correlations: correlationsOf(comparableClusters.map(({ cluster, labels }) => ({ labels, isAffected: affectedClusters.has(cluster) }))),
    firstCheck: finding.firstCheck,
    next: finding.next,
  };
}

export const isWaived = ({ clusters }: FleetCause): boolean => clusters.every((one) => one.isWaived);

export function groupFindingsByCause(outcomes: readonly ClusterOutcome[]): readonly FleetCause[] {
  const clusterFindings = outcomes.flatMap(({ cluster, run }) =>
    (run?.document.findings ?? []).map((finding): ClusterFinding => ({ cluster, finding })),
  );
  const byKey = groupBy(clusterFindings, ({ finding }) =>
    causeKey({ ...pick(finding, ['title', 'failedChecks']), fingerprint: fingerprintOf(finding) }),
  );
  const causes = Object.entries(byKey).map(([key, all]) => causeOf(key, all, outcomes));
  return orderBy(causes, [isWaived, ({ severity }) => severityRank(severity), ({ clusters }) => clusters.length], ['asc', 'desc', 'desc']);
}
