import { groupFindingsByCause } from './causes.js';
import type { ClusterOutcome } from './cluster-outcome.js';
import type { ClusterRow, FleetCause, FleetDocument } from './fleet-document-schema.js';

/** The overall results that a cluster can have, worst first. */
const VERDICTS = ['fail', 'not-run', 'unknown', 'warn', 'pass'] as const;

function rowOf({ cluster, labels, run, failure, staleness }: ClusterOutcome, causes: readonly FleetCause[]): ClusterRow {
  const causeIndexes = causes.flatMap(({ clusters }, index) => (clusters.some((one) => one.cluster === cluster) ? [index] : []));
  if (run === undefined)
    return { cluster, labels, verdict: 'not-run', reason: failure ?? 'it has no run', causes: causeIndexes, at: null, record: null };
  const { document, summary } = run;
  const [inconclusive] = document.inconclusive;
  const reason = staleness ?? (inconclusive === undefined ? null : `${inconclusive.check}: ${inconclusive.reason}`);
  const verdict = staleness === undefined || document.verdict === 'fail' ? document.verdict : 'unknown';
  return { cluster, labels, verdict, reason, causes: causeIndexes, at: summary.at, record: document.record };
}

function overallVerdict(rows: readonly ClusterRow[]): Pick<FleetDocument, 'verdict' | 'exitCode'> {
  const results = new Set(rows.map(({ verdict }) => verdict));
  if (results.has('fail')) return { verdict: 'fail', exitCode: 1 };
  if (results.has('unknown') || results.has('not-run')) return { verdict: 'unknown', exitCode: 2 };
  return { verdict: results.has('warn') ? 'warn' : 'pass', exitCode: 0 };
}

export function fleetDocument(fleet: string, outcomes: readonly ClusterOutcome[]): FleetDocument {
  // The numeric comparison sorts eu-2 before eu-10.
  const sorted = outcomes.toSorted((a, b) => a.cluster.localeCompare(b.cluster, 'en', { numeric: true }));
  const causes = groupFindingsByCause(sorted);
  const rows = sorted.map((outcome) => rowOf(outcome, causes));
  const verdictRank = ({ verdict }: ClusterRow): number => VERDICTS.indexOf(verdict);
  // Causes are sorted by severity, so a lower index is worse.
  const worstCauseIndex = (row: ClusterRow): number => row.causes[0] ?? 0;
  const clusters = rows.toSorted((a, b) => verdictRank(a) - verdictRank(b) || worstCauseIndex(a) - worstCauseIndex(b));
  return { version: 1, fleet, ...overallVerdict(rows), clusters, causes };
}
