import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { CaseId } from '../../model/case-id.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import type { ShortForm, Spec } from '../../model/spec.js';
import type { ResultStatus, TestResult } from '../../model/test-result.js';
import { mergeStatuses } from '../check-summary.js';
import { casesBySpec, failedAt, specDataOf } from './spec-cases.js';

/** The result of one spec on one target, as one identity. */
export interface SpecTestSummary {
  readonly id: CaseId;
  readonly node?: string;
  readonly entry?: 'direct' | 'balancer';
  readonly identity?: string;
  readonly vantage?: string;
  readonly status: ResultStatus;
  /** The latency is null if the test was skipped. */
  readonly latencyMs: number | null;
  readonly reason: string;
  readonly flaky?: true;
  /** The permissions that a skipped test needs, as the value of `--allow`. */
  readonly allow?: string;
  /** For a step with `within`: how long each node took to meet it. */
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
}

function durationOf({ evidence: [decisive = ''] }: TestResult, { seen }: RunView): number | undefined {
  const durationMs = seen.get(decisive)?.durationMs;
  return durationMs === undefined ? undefined : Math.round(durationMs);
}

function testSummary(spec: Spec | ShortForm, testCase: JudgedCase, view: RunView): SpecTestSummary {
  const { id, verdict } = testCase;
  const { node, entry, identity, vantage } = testCase.cell;
  const { status, reason, flaky, data } = verdict;
  const { file = spec.file, expected, received, convergedAfterMs } = specDataOf(verdict);
  const { line, column } = failedAt(spec, testCase);
  const latencyMs = 'steps' in spec ? specDataOf(verdict).latencyMs : durationOf(verdict, view);
  const allow = data['because'] === 'effect-not-allowed' ? data['allow'] : undefined;
  return {
    id,
    ...omitUndefined({ node, entry, identity, vantage }),
    status,
    latencyMs: status === 'not-evaluated' ? null : (latencyMs ?? null),
    reason,
    ...(flaky === true ? { flaky } : {}),
    ...(typeof allow === 'string' ? { allow: allow.replaceAll(' and ', ',') } : {}),
    ...omitUndefined({ convergedAfterMs }),
    ...(status === 'fail'
      ? {
          failure: { file, line, column, ...omitUndefined({ expected, received }) },
        }
      : {}),
  };
}

/** Builds the `specs` list of the JSON document. */
export const summarizeSpecs = (view: RunView): readonly SpecSummary[] =>
  casesBySpec(view).map(({ spec, cases }) => ({
    name: spec.name,
    file: spec.file,
    line: spec.at.line,
    tags: spec.tags,
    severity: spec.severity,
    status: mergeStatuses(cases.map(({ verdict }) => verdict.status)) ?? 'not-applicable',
    tests: cases.map((testCase) => testSummary(spec, testCase, view)),
  }));
