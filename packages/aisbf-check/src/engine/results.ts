import type { ResultData, ResultKind, ResultStatus, TestResult } from '../model/test-result.js';
import { DECLARATIONS, type DeclarationName, declarationHint } from './declare.js';

type Evidence = readonly string[];
type NoData = Readonly<Record<never, never>>;

/** A result whose type keeps the literal code and data. The compiler can then verify that the check declares them. */
type ExactResult<C extends string, D extends ResultData> = Omit<TestResult, 'code' | 'data'> & { readonly code: C; readonly data: D };

interface ResultBuilder {
  <C extends string>(code: C, reason: string, evidence?: Evidence): ExactResult<C, NoData>;
  <C extends string, const D extends ResultData>(code: C, reason: string, evidence: Evidence, data: D): ExactResult<C, D>;
}

const builderFor = (status: ResultStatus): ResultBuilder =>
  function result(code: string, reason: string, evidence: Evidence = [], data: ResultData = {}) {
    return { status, code, reason, evidence, data };
  };

/** Builds the result of a test case that failed. */
export const fail = builderFor('fail');
/** Builds an inconclusive result: requests were sent, but the responses do not decide the test case. */
export const unknown = builderFor('unknown');
/** Builds the result of a test case that was skipped for a missing prerequisite, the budget or a safety rule. It never counts as a pass. */
export const notEvaluated = builderFor('not-evaluated');

/** Builds the result of a test case that this cluster offers no way to test. It does not affect the verdict and is reported as not covered. */
export const notApplicable = builderFor('not-applicable');

const passed = builderFor('pass');
/** Builds the result of a test case that passed. */
export const pass = <const D extends ResultData>(reason: string, evidence: Evidence, data?: D): ExactResult<'ok', D | NoData> =>
  passed('ok', reason, evidence, data ?? {});

interface SkippedResultBuilder<N> {
  (need: N, reason: string, evidence?: Evidence): ExactResult<'need-missing', { readonly need: string }>;
  <const D extends ResultData>(
    need: N,
    reason: string,
    evidence: Evidence,
    data: D,
  ): ExactResult<'need-missing', D & { readonly need: string }>;
}

/** Builds the result of a test case that was skipped because a prerequisite is missing. `need` names the prerequisite. */
export const needMissing: SkippedResultBuilder<string> = (need: string, reason: string, evidence: Evidence = [], data: ResultData = {}) =>
  notEvaluated('need-missing', reason, evidence, { ...data, need });

/**
 * Builds the result of a test case that was skipped because the cluster file lacks a setting. `name` selects the setting in `DECLARATIONS`.
 * The reason says what to add. The skip does not affect the verdict unless the cluster file requires the check.
 */
export const skippedForMissingSetting: SkippedResultBuilder<DeclarationName> = (
  name: DeclarationName,
  reason: string,
  evidence: Evidence = [],
  data: ResultData = {},
) =>
  needMissing(DECLARATIONS[name].key, `${reason}; ${declarationHint(name)}`, evidence, {
    ...data,
    declare: DECLARATIONS[name].key,
    missingSetting: name,
  });

const notAllowed = (allow: 'spends' | 'mutates') => (reason: string) =>
  notEvaluated('withheld', `${reason}, and ${allow} is not allowed`, [], { because: 'effect-not-allowed', allow });

export const spendsNotAllowed = notAllowed('spends');
export const mutatesNotAllowed = notAllowed('mutates');

/** Adds data to a result. Fields that the result already has take precedence. */
export const withData = <K extends ResultKind>(base: TestResult<K>, data: Partial<K['data']>): TestResult<K> => ({
  ...base,
  data: { ...data, ...base.data },
});

export const WORST_FIRST: readonly ResultStatus[] = ['fail', 'unknown', 'not-evaluated', 'pass', 'not-applicable'];

export const isSkippedForMissingSetting = ({ data }: TestResult): boolean => typeof data['declare'] === 'string';

/**
 * Returns the worst result, in the order of `WORST_FIRST`. Among skipped results, a skip for a missing setting ranks last, because it does
 * not affect the verdict. It must not hide a skip for an exhausted budget, for example, which does affect the verdict.
 */
export function worst<K extends ResultKind>(results: readonly TestResult<K>[]): TestResult<K> | undefined {
  const byStatus = (a: TestResult, b: TestResult): number => WORST_FIRST.indexOf(a.status) - WORST_FIRST.indexOf(b.status);
  const missingSettingLast = (a: TestResult, b: TestResult): number =>
    Number(isSkippedForMissingSetting(a)) - Number(isSkippedForMissingSetting(b));
  return results.toSorted((a, b) => byStatus(a, b) || missingSettingLast(a, b))[0];
}
