import { omit } from 'es-toolkit';
import type { Check } from '../../engine/check.js';
import { notEvaluated } from '../../engine/results.js';
import { hasCode, hasErrorClass, isFailedCase, isPassedCase } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { caseId } from '../../model/case-id.js';
import { fingerprintOf } from '../../model/fingerprint.js';
import { blocksRun, type Standing } from '../../model/standing.js';
import type { Severity } from '../../model/test-case.js';
import { isFilteredOrShard, missingShardsIn } from '../../record/gaps.js';
import { declaredTests } from '../../specs/declared-tests.js';
import { declaredSpecNameOf } from '../../specs/short-forms.js';
import { specOf } from '../../specs/spec-of.js';
import { type Cause, type Diagnosis, findingsByCase } from '../diagnosis.js';
import { failsRun } from './exit-code.js';
import { isExcused, requiredChecks, unmetChecks } from './required-checks.js';
import { waivesMissingResult } from './waived-results.js';

interface DiagnosedRun extends Diagnosis {
  readonly view: RunView;
  readonly causes?: readonly Cause[];
  readonly checks: readonly Check[];
  /** With `warning`, warnings fail the run too. */
  readonly failOn?: Severity | undefined;
}

export interface SettledTest {
  readonly testCase: JudgedCase;
  readonly standing: Standing;
  readonly isDeclared: boolean;
}

export interface Settlement {
  /** The test cases of the run, and the declared tests that it lacks. */
  readonly tests: readonly SettledTest[];
  readonly exitCode: 0 | 1 | 2;
}

/** True if MySQL or Redis denied access to this tool's own account. The test case then stays inconclusive, even if a finding explains it. */
const isDenied = (testCase: JudgedCase): boolean => hasCode(testCase, 'store-access') && hasErrorClass(testCase, 'store-denied');

function settleResults({ view, findings, explained, causes = [], checks, failOn }: DiagnosedRun): readonly SettledTest[] {
  const { cluster } = view.ctx;
  const required = new Set(requiredChecks(view, checks));
  // Only the final findings know the baseline.
  const finalFindings = new Map(findings.map((finding) => [fingerprintOf(finding), finding]));
  const findingsOfCase = findingsByCase(
    causes.map((cause) => ({ ...cause, finding: finalFindings.get(fingerprintOf(cause.finding)) ?? cause.finding })),
  );

  function toleranceOf(testCase: JudgedCase, isDeclared: boolean): 'waived' | 'warning' | undefined {
    const own = findingsOfCase.get(testCase.id) ?? [];
    if (!explained.has(testCase.id) || isDenied(testCase) || own.some((finding) => failsRun(finding, failOn))) return undefined;
    if (own.length > 0 && own.every(({ waived }) => waived === null)) return 'warning';
    if (isDeclared && !isFailedCase(testCase)) return waivesMissingResult(view, testCase, findings, own) ? 'waived' : undefined;
    return own.length > 0 || !findings.some((finding) => failsRun(finding, failOn)) ? 'waived' : undefined;
  }

  function standingOf(testCase: JudgedCase, isDeclared: boolean): Standing {
    const { cell, verdict } = testCase;
    if (verdict.status === 'pass') return 'passed';
    if (verdict.status === 'not-applicable') return 'skipped';
    if (verdict.status === 'fail') {
      const isWarningSpec = specOf(cluster, cell)?.severity === 'warning' && failOn !== 'warning';
      return toleranceOf(testCase, isDeclared) ?? (isWarningSpec ? 'warning' : 'failed');
    }
    const isRequired = required.has(cell.check) && !isExcused(testCase, view);
    return isRequired ? (toleranceOf(testCase, isDeclared) ?? 'noResult') : 'skipped';
  }

  return view.cells.map((testCase) => {
    const isDeclared = declaredSpecNameOf(cluster, testCase.cell) !== undefined;
    return { testCase, isDeclared, standing: standingOf(testCase, isDeclared) };
  });
}

function settleUnplanned({ view: { ctx, cells, record }, checks }: DiagnosedRun): readonly SettledTest[] {
  const { started, planned } = record;
  const plannedIds = new Set(cells.map(({ id, cell }) => (cell.vantage === undefined ? id : caseId(omit(cell, ['vantage'])))));
  const isNarrowed = isFilteredOrShard(started) || planned?.completionsForAll !== undefined;
  // Another version of a check may have had other test cases.
  const checksOfRun = checks.filter(({ id, version }) => started.checks.some((check) => check.id === id && check.version === version));
  const verdict = notEvaluated('withheld', 'the run did not include this test', [], { because: 'not-asked' });
  return declaredTests(ctx, checksOfRun)
    .map((cell) => ({ id: caseId(cell), cell, factors: {}, verdict }))
    .filter(({ id }) => !plannedIds.has(id))
    .map((testCase) => ({ testCase, isDeclared: true, standing: isNarrowed ? 'deselected' : 'noResult' }));
}

/**
 * Gives each test its standing, and the run its exit code. Every entry point takes its verdict from here.
 * - 1 if a finding fails the run
 * - 2 if a test still blocks the run, a shard or a required check is missing, or nothing was evaluated
 * - 0 otherwise
 */
export function settle(run: DiagnosedRun): Settlement {
  const { view, findings, checks, failOn } = run;
  const tests = [...settleResults(run), ...settleUnplanned(run)];
  if (findings.some((finding) => failsRun(finding, failOn))) return { tests, exitCode: 1 };
  const isComplete =
    !tests.some(({ standing }) => blocksRun(standing)) &&
    missingShardsIn(view.record).length === 0 &&
    unmetChecks(view, checks).length === 0 &&
    view.cells.some((testCase) => isPassedCase(testCase) || isFailedCase(testCase));
  return { tests, exitCode: isComplete ? 0 : 2 };
}
