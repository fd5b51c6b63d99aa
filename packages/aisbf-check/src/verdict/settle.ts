import { omit } from 'es-toolkit';
import type { Comparison } from '../changes/against/comparison.js';
import { type Cause, type Diagnosis, findingsByCase } from '../diagnose/diagnosis.js';
import type { Check } from '../engine/check.js';
import { notEvaluated } from '../engine/results.js';
import { CHECK_IDS } from '../judge/check-ids.js';
import { wasWithdrawn } from '../judge/observer/timing-failures.js';
import { hasCode, hasErrorClass, isFailedCase, isOfCheck, isPassedCase } from '../judge/result-queries.js';
import type { JudgedCase, RunView } from '../judge/run-view.js';
import { type CaseId, caseId } from '../model/case-id.js';
import type { Finding } from '../model/finding.js';
import { fingerprintOf } from '../model/fingerprint.js';
import { blocksRun, type Standing } from '../model/standing.js';
import { isFilteredOrShard, missingShardsIn } from '../record/gaps.js';
import { declaredTests } from '../specs/declared-tests.js';
import { declaredSpecNameOf } from '../specs/short-forms.js';
import { specOf } from '../specs/spec-of.js';
import { failsRun } from './exit-code.js';
import { blockingNodeChange, type NodeChange } from './node-changes.js';
import { isResultOwed, lacksPermission, type OwedOptions } from './owed-tests.js';
import { isExcused, requiredChecks, unmetChecks } from './required-checks.js';
import { waivesMissingResult } from './waived-results.js';

/** Every way in which the verdict differs between entry points. */
export interface SettleOptions extends OwedOptions {
  /** A check that ran must pass, even if it is only a warning or is not required. Suites with `clusterTests` rely on that. */
  readonly failsOptionalChecks?: boolean;
  /** The run does not pass if none of these tests ran for lack of a permission. Vitest sets it to the selected tests. */
  readonly mustRunOneOf?: ReadonlySet<CaseId> | undefined;
  /** A run without any result may pass, as Vitest passes a file of skipped tests. The plugin sets it. */
  readonly mayTestNothing?: boolean;
}

interface DiagnosedRun extends Diagnosis, SettleOptions {
  readonly view: RunView;
  readonly causes?: readonly Cause[];
  readonly checks: readonly Check[];
  /** The comparison with a second cluster (`gate --against`). */
  readonly comparison?: Comparison | undefined;
}

export interface SettledTest {
  readonly judged: JudgedCase;
  readonly standing: Standing;
  readonly isDeclared: boolean;
}

export interface Settlement {
  /** The test cases of the run, and the declared tests that it lacks. */
  readonly tests: readonly SettledTest[];
  /** The tests of `mustRunOneOf` that lack a permission. It is empty if one of those tests ran, or blocks the run by itself. */
  readonly forbidden: readonly JudgedCase[];
  /** A change of the nodes during the run that keeps it from passing. */
  readonly nodeChange: NodeChange | undefined;
  readonly exitCode: 0 | 1 | 2;
}

/** True if MySQL or Redis denied access to this tool's own account. The test case then stays inconclusive, even if a finding explains it. */
const isDenied = (judged: JudgedCase): boolean => hasCode(judged, 'store-access') && hasErrorClass(judged, 'store-denied');

const STRICT_STANDINGS: Partial<Record<JudgedCase['result']['status'], Standing>> = { fail: 'failed', unknown: 'noResult' };

function settleResults({
  view,
  findings,
  explained,
  causes = [],
  checks,
  failOn,
  mayOnlyRead = false,
  failsOptionalChecks,
}: DiagnosedRun): readonly SettledTest[] {
  const { cluster } = view.ctx;
  const required = new Set(requiredChecks(view, checks));
  // Only the final findings know the baseline.
  const finalFindings = new Map(findings.map((finding) => [fingerprintOf(finding), finding]));
  const findingsOfCase = findingsByCase(
    causes.map((cause) => ({ ...cause, finding: finalFindings.get(fingerprintOf(cause.finding)) ?? cause.finding })),
  );

  const anyFailsRun = (among: readonly Finding[]): boolean => among.some((finding) => failsRun(finding, failOn));

  const isOwed = (judged: JudgedCase): boolean => isResultOwed(judged, view, { failOn, mayOnlyRead });

  function toleranceOf(judged: JudgedCase, isDeclared: boolean): 'waived' | 'warning' | undefined {
    const ownFindings = findingsOfCase.get(judged.id) ?? [];
    if (!explained.has(judged.id) || isDenied(judged)) return undefined;
    if (anyFailsRun(ownFindings)) return undefined;
    const hasFinding = ownFindings.length > 0;
    // A warning can explain why a declared test has no result, but it does not supply one.
    if (hasFinding && ownFindings.every(({ waived }) => waived === null)) return isOwed(judged) ? undefined : 'warning';
    const lacksDeclaredResult = isDeclared && !isFailedCase(judged);
    if (lacksDeclaredResult) return waivesMissingResult(view, judged, findings, ownFindings) ? 'waived' : undefined;
    return hasFinding || !anyFailsRun(findings) ? 'waived' : undefined;
  }

  // The failure of an own check counts whatever `require` lists, so a busy machine must not make it optional.
  function isWithdrawnOwnFailure(judged: JudgedCase): boolean {
    if (!wasWithdrawn(judged) || isOfCheck(judged, ...CHECK_IDS)) return false;
    return failOn === 'warning' || checks.find(({ id }) => id === judged.test.check)?.severity !== 'warning';
  }

  function standingOf(judged: JudgedCase, isDeclared: boolean): Standing {
    const { test, result } = judged;
    if (result.status === 'pass') return 'passed';
    if (result.status === 'not-applicable') return 'skipped';
    if (result.status === 'fail') {
      const isWarningSpec = specOf(cluster, test)?.severity === 'warning' && failOn !== 'warning';
      return toleranceOf(judged, isDeclared) ?? (isWarningSpec ? 'warning' : 'failed');
    }
    const isRequired = isOwed(judged) || (required.has(test.check) && !isExcused(judged, view, failOn)) || isWithdrawnOwnFailure(judged);
    return isRequired ? (toleranceOf(judged, isDeclared) ?? 'noResult') : 'skipped';
  }

  return view.cases.map((judged) => {
    const isDeclared = declaredSpecNameOf(cluster, judged.test) !== undefined;
    const standing = standingOf(judged, isDeclared);
    const mustPass = failsOptionalChecks && standing !== 'waived' && specOf(cluster, judged.test) === undefined;
    return { judged, isDeclared, standing: mustPass ? (STRICT_STANDINGS[judged.result.status] ?? standing) : standing };
  });
}

function settleUnplanned({ view: { ctx, cases, record }, checks }: DiagnosedRun): readonly SettledTest[] {
  const { started, planned } = record;
  const plannedIds = new Set(cases.map(({ test }) => caseId(omit(test, ['vantage']))));
  const isNarrowed = isFilteredOrShard(started) || planned?.completionsForAll !== undefined;
  // Another version of a check may have had other test cases.
  const versionsOfRun = new Map(started.checks.map(({ id, version }) => [id, version]));
  const checksOfRun = checks.filter(({ id, version }) => versionsOfRun.get(id) === version);
  const result = notEvaluated('withheld', 'the run did not include this test', [], { because: 'not-asked' });
  return declaredTests(ctx, checksOfRun)
    .map((test) => ({ id: caseId(test), test, factors: {}, result }))
    .filter(({ id }) => !plannedIds.has(id))
    .map((judged) => ({ judged, isDeclared: true, standing: isNarrowed ? 'deselected' : 'noResult' }));
}

function forbiddenIfNoneRan(run: DiagnosedRun): readonly JudgedCase[] {
  const { view, mustRunOneOf } = run;
  const selected = view.cases.filter(({ id }) => mustRunOneOf?.has(id));
  const forbidden = selected.filter(lacksPermission);
  if (forbidden.some((judged) => isResultOwed(judged, view, run))) return [];
  const hasRun = ({ result: { status } }: JudgedCase): boolean => status !== 'not-evaluated' && status !== 'not-applicable';
  return selected.some(hasRun) ? [] : forbidden;
}

function hasTestedEnough({ view, checks, comparison, mayTestNothing }: DiagnosedRun): boolean {
  if (comparison?.notCompared.some(({ effect }) => effect === 'inconclusive')) return false;
  if (missingShardsIn(view.record).length > 0) return false;
  if (unmetChecks(view, checks).length > 0) return false;
  const isEmptyShard = view.record.planned?.share?.places.length === 0;
  if (mayTestNothing || isEmptyShard) return true;
  return view.cases.some((judged) => isPassedCase(judged) || isFailedCase(judged));
}

/**
 * Gives each test its standing, and the run its exit code. Every entry point takes its verdict from here.
 * - 1 if a finding fails the run
 * - 2 if a test still blocks the run, something required was not tested, or nothing was evaluated
 * - 0 otherwise
 */
export function settle(run: DiagnosedRun): Settlement {
  const { view, findings, explained, failOn } = run;
  const tests = [...settleResults(run), ...settleUnplanned(run)];
  const forbidden = forbiddenIfNoneRan(run);
  const nodeChange = blockingNodeChange(view, explained);
  if (findings.some((finding) => failsRun(finding, failOn))) return { tests, forbidden, nodeChange, exitCode: 1 };
  const hasBlockingTest = forbidden.length > 0 || tests.some(({ standing }) => blocksRun(standing));
  const isComplete = !hasBlockingTest && nodeChange === undefined && hasTestedEnough(run);
  return { tests, forbidden, nodeChange, exitCode: isComplete ? 0 : 2 };
}
