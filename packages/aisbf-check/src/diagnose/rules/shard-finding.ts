import { didNotPass, failed, unique } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import type { Finding } from '../../model/finding.js';
import type { Shard } from '../../record/events.js';
import { describeFinding } from '../describe/describe-finding.js';
import type { NamedFinding } from '../describe/named-finding.js';
import type { Cause, Diagnosis } from '../diagnosis.js';

const findingFor = ({ index, of }: Shard, count: number): NamedFinding => {
  const values = { shard: `${index} of ${of}` };
  return count === 1
    ? { id: 'shard-fails', variant: 'one-failure', values }
    : { id: 'shard-fails', variant: undefined, values: { ...values, count } };
};

/**
 * Diagnoses one shard of a run. It reports only that tests fail, because finding the cause takes a comparison with the test cases of the
 * other shards.
 */
export function diagnoseShard(view: RunView, shard: Shard): Diagnosis & { readonly causes: readonly Cause[] } {
  const failures = view.cells.filter(failed);
  if (failures.length === 0) return { findings: [], explained: new Set(), causes: [] };
  const codes = unique(failures.map(({ verdict }) => verdict.code));
  const finding: Finding = {
    ...describeFinding(findingFor(shard, failures.length), []),
    culprits: [],
    evidence: {
      inside: { failed: failures.length, of: view.cells.length },
      outside: { failed: 0, of: 0 },
      facts: [codes.map((code) => `${failures.filter(({ verdict }) => verdict.code === code).length} x ${code}`).join(', ')],
    },
    next: 'aisbf-check merge RECORD...',
    checks: unique(failures.map(({ cell }) => cell.check)),
    attribution: 'unattributed',
    rivals: [],
    waived: null,
  };
  const cells = view.cells.filter(didNotPass).map(({ id }) => id);
  return { findings: [finding], explained: new Set(cells), causes: [{ finding, cells }] };
}
