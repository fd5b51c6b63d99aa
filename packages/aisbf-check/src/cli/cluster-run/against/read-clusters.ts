import { compareClusters } from '../../../changes/against/compare-clusters.js';
import { readConfiguration } from '../../../run/read-configuration.js';
import type { FollowOptions, RunChecksOptions } from '../../../run/run-checks.js';
import type { SeparateClusters } from './separate-clusters.js';

/** The candidate is read before the test run, so that `--spec`, `--node` and `--bail` do not narrow the comparison. */
export async function readClusters(
  { candidate, reference, notes }: SeparateClusters,
  options: Pick<RunChecksOptions, 'signal' | 'timeoutMs' | 'now'>,
): Promise<Pick<FollowOptions, 'cluster' | 'compared' | 'requiresSpends'>> {
  const [candidateSnapshot, referenceSnapshot] = await Promise.all([
    readConfiguration(candidate, options),
    reference.recorded ?? readConfiguration(reference.cluster, options),
  ]);
  const sourceKind = reference.recorded === undefined ? 'cluster-file' : 'record';
  const compared = { candidate: candidateSnapshot, reference: referenceSnapshot, source: reference.source, sourceKind, notes } as const;
  const sharesForbiddenStore = compareClusters(compared, candidate).shared.some(({ isAllowed }) => !isAllowed);
  if (!sharesForbiddenStore) return { cluster: candidate, compared };
  // The clusters share a database or cache that they should not, so the run loses its permissions and only reads.
  const note = 'The run was read-only, because test data and cached responses would reach the other environment.';
  const allNotes = candidate.allow.length === 0 ? notes : [...notes, note];
  return { cluster: { ...candidate, allow: [] }, compared: { ...compared, notes: allNotes }, requiresSpends: undefined };
}
