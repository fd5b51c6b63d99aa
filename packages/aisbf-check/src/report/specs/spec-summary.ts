import { warningsOfSpec } from '../../diagnose/specs/unclear-specs.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { CaseId } from '../../model/case-id.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import { decodePermissionSets } from '../../model/permission-sets.js';
import type { ShortForm, Spec, SpecWarning } from '../../model/spec.js';
import type { ResultStatus, TestResult } from '../../model/test-result.js';
import { mergeStatuses } from '../check-summary.js';
import { casesBySpec, failureLocationOf, specDataOf } from './spec-cases.js';

/** The result of one spec on one node or on the balancer, as one identity. */
export interface SpecTestSummary {
  readonly id: CaseId;
  readonly node?: string;
  /** Whether the test went directly to a node, or through the balancer. */
  readonly entry?: 'direct' | 'balancer';
  readonly identity?: string;
  /** The name of the machine that sent the probes, in a run that was merged from several machines. */
  readonly vantage?: string;
  readonly status: ResultStatus;
  /** The latency is null if the test was skipped. */
  readonly latencyMs: number | null;
  readonly reason: string;
  readonly flaky?: true;
  /** The permissions that a skipped test needs, as the value of `--allow`. */
  readonly allow?: string;
  /** If a step polls until its expectations are met, this holds how long each node took. */
  readonly convergedAfterMs?: Readonly<Record<string, number>>;
  /** The expectation or step that failed. */
  readonly failure?: {
    readonly file: string;
    readonly line: number;
    readonly column: number;
    readonly expected?: string;
    readonly received?: string;
  };
}

/** The result of one spec, with one test for each target and identity. */
export interface SpecSummary {
  readonly name: string;
  readonly file: string;
  readonly line: number;
  readonly tags: readonly string[];
  readonly severity: 'error' | 'warning';
  /** The worst status of its tests. */
  readonly status: ResultStatus;
  readonly tests: readonly SpecTestSummary[];
  /** The lines that may not test what they mean to. */
  readonly warnings?: readonly SpecWarning[];
}

/** The key of the deciding probe comes first in the evidence. */
function durationOf({ evidence: [probeKey] }: TestResult, { responses }: RunView): number | undefined {
  const durationMs = probeKey === undefined ? undefined : responses.get(probeKey)?.durationMs;
  return durationMs === undefined ? undefined : Math.round(durationMs);
}

function testSummary(spec: Spec | ShortForm, judged: JudgedCase, view: RunView): SpecTestSummary {
  const { id, test, result } = judged;
  const { node, entry, identity, vantage } = test;
  const { status, reason, flaky, data } = result;
  const { file = spec.file, expected, received, convergedAfterMs } = specDataOf(result);
  const { line, column } = failureLocationOf(spec, judged);
  // A short form stores no latency, so the duration of its probe is used.
  const latencyMs = 'steps' in spec ? specDataOf(result).latencyMs : durationOf(result, view);
  const missingPermissions = data['because'] === 'effect-not-allowed' ? data['allow'] : undefined;
  const allow = typeof missingPermissions === 'string' ? decodePermissionSets(missingPermissions)[0]?.join(',') : undefined;
  const failure = { file, line, column, ...omitUndefined({ expected, received }) };
  return {
    id,
    ...omitUndefined({ node, entry, identity, vantage }),
    status,
    latencyMs: status === 'not-evaluated' ? null : (latencyMs ?? null),
    reason,
    ...(flaky === true ? { flaky } : {}),
    ...omitUndefined({ allow, convergedAfterMs }),
    ...(status === 'fail' ? { failure } : {}),
  };
}

const listedIfAny = (warnings: readonly SpecWarning[]): Pick<SpecSummary, 'warnings'> => (warnings.length > 0 ? { warnings } : {});

export const summarizeSpecs = (view: RunView): readonly SpecSummary[] =>
  casesBySpec(view).map(({ spec, cases }) => ({
    name: spec.name,
    file: spec.file,
    line: spec.at.line,
    tags: spec.tags,
    severity: spec.severity,
    status: mergeStatuses(cases.map(({ result }) => result.status)) ?? 'not-applicable',
    tests: cases.map((judged) => testSummary(spec, judged, view)),
    ...listedIfAny(warningsOfSpec(spec, cases)),
  }));
