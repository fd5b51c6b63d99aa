import { uniq } from 'es-toolkit';
import { didNotPass, isFailedCase, mapByKnownKey } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { failureText } from '../../model/failure-text.js';
import type { Finding } from '../../model/finding.js';
import { toolCommand } from '../../model/tool-command.js';
import type { Shard } from '../../record/events.js';
import { describeFinding } from '../claims/describe-finding.js';
import type { NamedFinding } from '../claims/named-finding.js';
import type { Cause, Diagnosis } from '../diagnosis.js';
import { findingsOfMissingNodes } from './dns-nodes.js';

function findingFor(shard: Shard, failureCount: number): NamedFinding {
  const values = { shard: `${shard.index} of ${shard.of}` };
  return failureCount === 1
    ? { id: 'shard-fails', variant: 'one-failure', values }
    : { id: 'shard-fails', variant: undefined, values: { ...values, count: failureCount } };
}

/** The finding names no suspects, because finding the cause takes a comparison with the other shards. */
export function diagnoseShard(view: RunView, shard: Shard): Diagnosis & { readonly causes: readonly Cause[] } {
  const failures = view.cases.filter(isFailedCase);
  const missingNodes = findingsOfMissingNodes(view.ctx.cluster);
  if (failures.length === 0) return { findings: missingNodes, explained: new Set(), causes: [] };
  const noSuspects: Finding['culprits'] = [];
  const finding: Finding = {
    ...describeFinding(findingFor(shard, failures.length), noSuspects),
    culprits: noSuspects,
    evidence: {
      // Without suspects there is no control group (`outside`), so all test cases count as `inside`.
      inside: { failed: failures.length, of: view.cases.length },
      outside: { failed: 0, of: 0 },
      facts: [
        [...mapByKnownKey(failures, ({ result }) => failureText(result.code))]
          .map(([text, { length }]) => `${length} x ${text}`)
          .join(', '),
      ],
    },
    next: toolCommand({ file: view.ctx.cluster.file }, 'merge RECORD...'),
    checks: uniq(failures.map(({ test }) => test.check)),
    attribution: 'unattributed',
    rivals: [],
    waived: null,
  };
  const explainedIds = view.cases.filter(didNotPass).map(({ id }) => id);
  return { findings: [finding, ...missingNodes], explained: new Set(explainedIds), causes: [{ finding, cases: explainedIds }] };
}
