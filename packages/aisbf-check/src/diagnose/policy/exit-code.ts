import type { Check, CheckContext } from '../../engine/check.js';
import { isSkippedForMissingSetting } from '../../engine/results.js';
import { casesOfCheck, dataString, hasCode, hasErrorClass } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { CaseId } from '../../model/case-id.js';
import type { Allowance, Effect } from '../../model/effect.js';
import type { Finding } from '../../model/finding.js';
import { SPECS_CHECK } from '../../model/spec.js';
import type { Severity } from '../../model/test-case.js';
import { isFilteredOrShard, isLeftOut, missingShardsIn } from '../../record/gaps.js';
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

/** True if a check can pass with the side effects that the cluster file allows. `needs` lists alternative sets of side effects. */
export const canPass = (check: Check, ctx: CheckContext): boolean =>
  check.needs(ctx).some((effects) => effects.every((effect) => isAllowed(effect, ctx.cluster.allow)));

/** A run that may spend money on chats requires these checks, whatever `require:` lists. */
function checksOfDeclaredRoutes(view: RunView): readonly string[] {
  if (!view.ctx.cluster.allow.includes('spends')) return [];
  return view.cells.filter((testCase) => testsDeclaredRoute(view, testCase)).map(({ cell }) => cell.check);
}

const checkOfSpecs = (view: RunView): readonly string[] => (specCases(view).length > 0 ? [SPECS_CHECK] : []);

/**
 * Returns the ids of the checks that must be evaluated. A check in `require:` is required even if it does not apply to the cluster. Without
 * `require:`, all applicable checks that can pass are required. A check that the run filtered out is not required. An unknown id stays required.
 */
export function requiredChecks(view: RunView, checks: readonly Check[]): readonly string[] {
  const { selection, unknownChecks = [] } = view.record.started;
  const selectedIds = selection?.['check'];
  const isSelected = (id: string): boolean => selectedIds === undefined || selectedIds.length === 0 || selectedIds.includes(id);
  const { require } = view.ctx.cluster;
  // `require: [specs]` is written to make a run stricter, so it must not release the other checks.
  const keepsDefault = require === undefined || (require.length === 1 && require[0] === SPECS_CHECK);
  const implied = keepsDefault ? possibleChecks(view, checks) : [];
  const listed = require === undefined ? [] : [...require, ...checksOfDeclaredRoutes(view), ...checkOfSpecs(view)];
  const required = [...new Set([...listed, ...implied])];
  return required.filter((id) => isSelected(id) || unknownChecks.includes(id));
}

function possibleChecks(view: RunView, checks: readonly Check[]): readonly string[] {
  const notApplicableIds = new Set(view.record.planned?.notApplicable.map((one) => one.check));
  // The list comes from the record, so that an old record is not held to checks that were added later.
  return view.record.started.checks
    .map(({ id }) => id)
    .filter((id) => {
      if (notApplicableIds.has(id)) return false;
      const loadedCheck = checks.find((check) => check.id === id);
      // A check that ran but is not loaded now cannot be judged. It stays required, so that it does not count as passed.
      return loadedCheck === undefined ? casesOfCheck(view, id).length > 0 : canPass(loadedCheck, view.ctx);
    });
}

const isSkippedSpec = (testCase: JudgedCase, view: RunView): boolean =>
  testCase.verdict.status === 'not-applicable' || (testCase.verdict.status === 'not-evaluated' && isExcused(testCase, view));

/** A required check that has no test case to evaluate. */
export interface UnmetCheck {
  readonly check: string;
  /** The reason, or undefined if the run does not know the check. */
  readonly why: string | undefined;
}

/**
 * Returns the required checks that had nothing to evaluate: they do not apply to this cluster, do not exist, or produced no test case.
 * Having no test case is accepted in a filtered or incomplete run.
 */
export function unmetChecks(view: RunView, checks: readonly Check[]): readonly UnmetCheck[] {
  const { planned, started } = view.record;
  if (planned === undefined) return [];
  const { require = [] } = view.ctx.cluster;
  const notApplicableReasons = new Map(planned.notApplicable.map(({ check, why }) => [check, why]));
  return requiredChecks(view, checks).flatMap((id): readonly UnmetCheck[] => {
    const testCases = casesOfCheck(view, id);
    const notApplicableReason = notApplicableReasons.get(id);
    if (notApplicableReason !== undefined) return [{ check: id, why: notApplicableReason }];
    if (testCases.length > 0) {
      const noneApplies = testCases.every(({ verdict }) => verdict.status === 'not-applicable');
      if (!require.includes(id)) return [];
      if (noneApplies) return [{ check: id, why: testCases[0]?.verdict.reason }];
      // A shard may hold only the skipped specs of a run.
      const areAllSkipped =
        id === SPECS_CHECK && started.shard === undefined && testCases.every((testCase) => isSkippedSpec(testCase, view));
      return areAllSkipped ? [{ check: id, why: 'every spec is skipped' }] : [];
    }
    const isKnownCheck = started.checks.some((check) => check.id === id);
    if (!isKnownCheck) return [{ check: id, why: undefined }];
    const isPartialRun = isFilteredOrShard(started) || isLeftOut(view.record, id) || missingShardsIn(view.record).length > 0;
    return isPartialRun ? [] : [{ check: id, why: 'it has no test case on this cluster' }];
  });
}

/** True if a finding makes the exit code 1. */
export const failsRun = ({ waived, severity }: Finding, failOn: Severity = 'error'): boolean =>
  waived === null && (severity !== 'warning' || failOn === 'warning');

/**
 * Returns the exit code of a run:
 * - 1 if an unwaived finding is an error or critical (or a warning, with `failOn`)
 * - 2 if the run is inconclusive: a shard is missing, no test case passed or failed, or a required check was not fully evaluated
 * - 0 otherwise
 */
export function exitCodeOf(input: ExitCodeInput): 0 | 1 | 2 {
  const { view, findings, checks, failOn } = input;
  if (findings.some((finding) => failsRun(finding, failOn))) return 1;
  if (missingShardsIn(view.record).length > 0) return 2;
  if (!view.cells.some(({ verdict }) => verdict.status === 'pass' || verdict.status === 'fail')) return 2;
  return unexplainedInconclusiveCases(input).length > 0 || unmetChecks(view, checks).length > 0 ? 2 : 0;
}

/** True if the test case may stay without a result, without making the run inconclusive. */
function isExcused(testCase: JudgedCase, view: RunView): boolean {
  const skipReason = dataString(testCase, 'because');
  // This identity is not meant to call the route.
  if (skipReason === 'not-a-caller') return true;
  const isRequired = (view.ctx.cluster.require ?? []).includes(testCase.cell.check);
  const spec = specOfCase(view, testCase);
  if (spec !== undefined) {
    const isOptional = spec.skip !== undefined || spec.severity === 'warning';
    const lacksPermission = skipReason === 'effect-not-allowed';
    return isOptional || (lacksPermission && !isRequired);
  }
  const lacksDeclaration = isSkippedForMissingSetting(testCase.verdict);
  return lacksDeclaration && !isRequired && !testsDeclaredRoute(view, testCase);
}

/** True if MySQL or Redis denied access to this tool's own account. The test case then stays inconclusive, even if a finding explains it. */
const isDenied = (testCase: JudgedCase): boolean => hasCode(testCase, 'store-access') && hasErrorClass(testCase, 'store-denied');

/** Returns the test cases of required checks that neither passed nor failed, and that no finding explains. */
export function unexplainedInconclusiveCases({
  view,
  explained,
  checks,
}: Pick<ExitCodeInput, 'view' | 'explained' | 'checks'>): readonly JudgedCase[] {
  const required = new Set(requiredChecks(view, checks));
  return view.cells.filter((testCase) => {
    const { status } = testCase.verdict;
    const hasNoResult = status === 'unknown' || status === 'not-evaluated';
    if (!required.has(testCase.cell.check) || !hasNoResult) return false;
    const isExplained = explained.has(testCase.id) && !isDenied(testCase);
    return !isExplained && !isExcused(testCase, view);
  });
}
