import type { Check, CheckContext } from '../../checks/core/check.js';
import { isUndeclared } from '../../checks/core/results.js';
import { casesOf, hasCode, hasErrorClass, text } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { CaseId } from '../../model/case-id.js';
import type { Allowance, Effect } from '../../model/effect.js';
import type { Finding } from '../../model/finding.js';
import { SPECS_CHECK } from '../../model/spec.js';
import type { Severity } from '../../model/test-case.js';
import { gapsIn, isNarrowed } from '../../record/gaps.js';
import { specCases, specOfCase } from '../specs/spec-cases.js';
import { testsDeclaredRoute } from './declared-routes.js';

export interface ExitCodeInput {
  readonly view: RunView;
  readonly findings: readonly Finding[];
  readonly explained: ReadonlySet<CaseId>;
  readonly checks: readonly Check[];
  /** With `warning`, warnings fail the run too. */
  readonly failOn?: Severity;
}

const isAllowed = (effect: Effect, allow: readonly Allowance[]): boolean => effect === 'read' || allow.includes(effect);

/** True if a check can pass with the side effects that the cluster file allows. */
export const canPass = (check: Check, ctx: CheckContext): boolean =>
  check.needs(ctx).some((effects) => effects.every((effect) => isAllowed(effect, ctx.cluster.allow)));

/** A run that may spend must test every declared route, whatever `require:` names. */
const checksOfDeclaredRoutes = (view: RunView): readonly string[] =>
  view.ctx.cluster.allow.includes('spends')
    ? view.cells.flatMap((testCase) => (testsDeclaredRoute(view, testCase) ? testCase.cell.check : []))
    : [];

const checkOfSpecs = (view: RunView): readonly string[] => (specCases(view).length > 0 ? [SPECS_CHECK] : []);

/**
 * Returns the ids of the checks that must be evaluated. With `require:` these include the checks it names, even if they do not apply. Without
 * it they are all applicable checks that can pass. A check that the run's selection excludes is not required, but an unknown id always is.
 */
export function requiredChecks(view: RunView, checks: readonly Check[]): readonly string[] {
  const { selection, unknownChecks = [] } = view.record.started;
  const selected = selection?.['check'];
  const isSelected = (id: string): boolean => selected === undefined || selected.length === 0 || selected.includes(id);
  const { require } = view.ctx.cluster;
  const required =
    require === undefined
      ? possibleChecks(view, checks)
      : [...new Set([...require, ...checksOfDeclaredRoutes(view), ...checkOfSpecs(view)])];
  return required.filter((id) => isSelected(id) || unknownChecks.includes(id));
}

/** Returns the checks that apply to the cluster and can pass with the allowed side effects. */
function possibleChecks(view: RunView, checks: readonly Check[]): readonly string[] {
  const notApplicableIds = new Set(view.record.planned?.notApplicable.map((one) => one.check));
  // The list comes from the record, so that an old record is not held to checks that were added later.
  return view.record.started.checks
    .map(({ id }) => id)
    .filter((id) => {
      if (notApplicableIds.has(id)) return false;
      const known = checks.find((check) => check.id === id);
      // A check that ran but is not loaded now cannot be judged. It stays required, so that it does not count as passed.
      return known === undefined ? casesOf(view, id).length > 0 : canPass(known, view.ctx);
    });
}

/** A required check that has no test case to evaluate. */
export interface Unmet {
  readonly check: string;
  /** The reason, or undefined if the run does not know the check. */
  readonly why: string | undefined;
}

/**
 * Returns the required checks that had nothing to evaluate: they do not apply to this cluster, do not exist, or produced no test case.
 * Having no test case is accepted in a filtered or incomplete run.
 */
export function unmetChecks(view: RunView, checks: readonly Check[]): readonly Unmet[] {
  const { planned, started } = view.record;
  if (planned === undefined) return [];
  const hasRequireList = view.ctx.cluster.require !== undefined;
  const notApplicableReasons = new Map(planned.notApplicable.map(({ check, why }) => [check, why]));
  return requiredChecks(view, checks).flatMap((id): readonly Unmet[] => {
    const testCases = casesOf(view, id);
    const notApplicableReason = notApplicableReasons.get(id);
    if (notApplicableReason !== undefined) return [{ check: id, why: notApplicableReason }];
    if (testCases.length > 0)
      return hasRequireList && testCases.every(({ verdict }) => verdict.status === 'not-applicable')
        ? [{ check: id, why: testCases[0]?.verdict.reason }]
        : [];
    if (!started.checks.some((one) => one.id === id)) return [{ check: id, why: undefined }];
    return isNarrowed(started) || gapsIn(view.record).length > 0 ? [] : [{ check: id, why: 'it has no test case on this cluster' }];
  });
}

/** True if a finding makes the exit code 1. */
export const failsRun = ({ waived, severity }: Finding, failOn: Severity = 'error'): boolean =>
  waived === null && (severity !== 'warning' || failOn === 'warning');

/**
 * Returns the exit code of a run:
 * - 1 if an unwaived finding is an error or critical (or a warning, with `failOn`)
 * - 2 if the run is inconclusive: a shard is missing, no test case passed or failed, or a required check is unmet or has open test cases
 * - 0 otherwise
 */
export function exitCodeOf(input: ExitCodeInput): 0 | 1 | 2 {
  const { view, findings, checks, failOn } = input;
  if (findings.some((finding) => failsRun(finding, failOn))) return 1;
  if (gapsIn(view.record).length > 0) return 2;
  if (!view.cells.some(({ verdict }) => verdict.status === 'pass' || verdict.status === 'fail')) return 2;
  return openCases(input).length > 0 || unmetChecks(view, checks).length > 0 ? 2 : 0;
}

/**
 * A missing declaration excuses a test case, and a missing permission excuses a spec, unless the file requires the check. A declared route is
 * excused only if another identity calls it.
 */
function isExcused(testCase: JudgedCase, view: RunView): boolean {
  if (text(testCase, 'because') === 'not-a-caller') return true;
  const isRequired = (view.ctx.cluster.require ?? []).includes(testCase.cell.check);
  const spec = specOfCase(view, testCase);
  if (spec !== undefined)
    return spec.skip !== undefined || spec.severity === 'warning' || (text(testCase, 'because') === 'effect-not-allowed' && !isRequired);
  return isUndeclared(testCase.verdict) && !isRequired && !testsDeclaredRoute(view, testCase);
}

/** True if the store denied access to the tool's own account. That finding is about the cluster file, so the test case stays open. */
const isDenied = (testCase: JudgedCase): boolean => hasCode(testCase, 'store-access') && hasErrorClass(testCase, 'store-denied');

/** Returns the open test cases: those of required checks that neither passed nor failed, and that no finding explains. */
export function openCases({ view, explained, checks }: Pick<ExitCodeInput, 'view' | 'explained' | 'checks'>): readonly JudgedCase[] {
  const required = new Set(requiredChecks(view, checks));
  return view.cells.filter(
    (testCase) =>
      required.has(testCase.cell.check) &&
      (testCase.verdict.status === 'unknown' || testCase.verdict.status === 'not-evaluated') &&
      (!explained.has(testCase.id) || isDenied(testCase)) &&
      !isExcused(testCase, view),
  );
}
