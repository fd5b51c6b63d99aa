import type { CaseId } from '../../model/case-id.js';
import type { CaseOutcomes } from '../case-outcomes.js';
import type { FindingTest } from '../test-outcome.js';
import type { RunScope } from './run-scope.js';

/** Picks the test file that shows a finding. Its own tests gave the finding, so the file fails again when it runs alone. */
export function fileOfFinding({ cases, specs = [] }: FindingTest, scope: RunScope, outcomes: CaseOutcomes): string {
  const { selectedSpecs, clusterFile, runsClusterFile } = scope;
  const fileWith = (ids: ReadonlySet<CaseId>) => selectedSpecs.find(({ tests }) => tests.some(({ id }) => ids.has(id)))?.file;
  const failed = cases.filter((id) => outcomes.resultOf(id)?.status === 'fail');
  // A spec that was only held back by a failed check may pass alone.
  const ownFile =
    failed.length > 0
      ? fileWith(new Set(failed))
      : (fileWith(new Set(cases)) ?? selectedSpecs.find(({ spec }) => spec !== undefined && specs.includes(spec.name))?.file);
  // A filter must not hide a finding about the cluster.
  return ownFile ?? (runsClusterFile ? clusterFile : (selectedSpecs[0]?.file ?? clusterFile));
}
