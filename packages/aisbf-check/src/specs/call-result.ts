import { uniqBy } from 'es-toolkit';
import type { ChatKind } from '../engine/chat/judge-chat.js';
import type { Comparison } from '../engine/compare-values.js';
import type { Response, Row } from '../model/observation.js';
import type { Destination, ProbeRequest } from '../model/probe-request.js';
import type { SourceLocation, Spec, SpecWarning } from '../model/spec.js';
import type { SpecKind } from '../model/spec-result.js';
import type { TestResult } from '../model/test-result.js';
import { withFields } from '../model/with-fields.js';
import type { Evaluation, Mismatch, Undecided } from './expect/mismatch.js';
import type { Variables } from './variables.js';

/** A spec's chat can fail in the same ways as that of a built-in check. For `too-slow`, `ms` is the measured time and `max` the limit. */
export interface SpecResultKind {
  readonly code: SpecKind['code'] | ChatKind['code'] | 'too-slow';
  readonly data: SpecKind['data'] & ChatKind['data'] & { readonly ms: number; readonly max: number };
}

export type SpecResult = TestResult<SpecResultKind>;

export type ComparedWith = { readonly nodes: Comparison } | { readonly rows: readonly Row[] };

/** The outcome of an expectation that needs more than one response. */
export interface Compared {
  readonly evaluation: Evaluation;
  readonly comparedWith?: ComparedWith;
  /** The keys of further probes that decided it. */
  readonly evidence?: readonly string[];
}

/** The result of sending one step of a spec to one target. */
export interface CallResult {
  readonly to: Destination;
  readonly result: SpecResult;
  readonly sent?: { readonly request: ProbeRequest; readonly variables: Variables };
  readonly response?: Response | undefined;
  readonly captured?: Variables | undefined;
  /** The response was last compared with these values of all nodes, or rows of MySQL. */
  readonly comparedWith?: ComparedWith | undefined;
  /** Milliseconds since the run began. It is undefined if the request was not sent. */
  readonly time?: { readonly sentMs: number; readonly endMs: number } | undefined;
}

export const locatedAt = (result: SpecResult, { file }: Spec, { line, column, text }: SourceLocation): SpecResult => ({
  ...result,
  data: withFields(result.data, { file, line, column, sourceLine: text }),
});

export const warningsAt = (evaluation: Evaluation, { line, column }: SourceLocation): readonly SpecWarning[] =>
  evaluation.kind === 'met' && evaluation.warning !== undefined
    ? [{ line, column, message: evaluation.warning, ...(evaluation.cause && { cause: evaluation.cause }) }]
    : [];

export function withWarnings(result: SpecResult, added: readonly SpecWarning[]): SpecResult {
  if (added.length === 0) return result;
  const warnings = uniqBy([...(result.data.warnings ?? []), ...added], ({ line, column }) => `${line}:${column}`);
  return { ...result, data: { ...result.data, warnings } };
}

const MAX_DIFF_CHARS = 20_000;

function diffOf({ diff }: Mismatch): SpecResult['data'] {
  if (diff === undefined) return {};
  const [expectedJson, receivedJson] = [JSON.stringify(diff.expected), JSON.stringify(diff.received)];
  return expectedJson.length + receivedJson.length > MAX_DIFF_CHARS ? {} : { expectedJson, receivedJson };
}

/**
 * Turns the passed result `base` into a failure for a mismatch, or into an inconclusive result for an undecided expectation.
 * The evidence and data of `base` are kept.
 */
export function withEvaluation(
  base: SpecResult,
  evaluation: Mismatch | Undecided,
  code: SpecResult['code'] = 'unmet-expectation',
): SpecResult {
  if (evaluation.kind === 'undecided')
    return {
      ...base,
      status: 'unknown',
      code: 'inconclusive',
      reason: evaluation.why,
      data: { ...base.data, because: evaluation.because },
    };
  const { expected, received, late, differsOnlyInTime } = evaluation;
  return {
    ...base,
    status: 'fail',
    code: late === undefined ? code : 'too-slow',
    reason: `expected ${expected}, got ${received}`,
    data: { ...base.data, expected, received, ...late, ...diffOf(evaluation), ...(differsOnlyInTime && { differsOnlyInTime }) },
  };
}
