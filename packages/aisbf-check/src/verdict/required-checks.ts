import { needsSpecRoute } from '../checks/spec-route-cases.js';
import { testsDeclaredRoute } from '../diagnose/claims/declared-routes.js';
import { specOfCase } from '../diagnose/facts/spec-cases.js';
import type { Check, CheckContext } from '../engine/check.js';
import { isEffectAllowed } from '../engine/nodes.js';
import { isSkippedForMissingSetting } from '../engine/results.js';
import { casesOfCheck, dataString, hasCode } from '../judge/result-queries.js';
import type { JudgedCase, RunView } from '../judge/run-view.js';
import { SPECS_CHECK } from '../model/spec.js';
import type { Severity } from '../model/test-case.js';
import { isFilteredOrShard, isLeftOut, missingShardsIn } from '../record/gaps.js';
import { declaredSpecNameOf } from '../specs/short-forms.js';

/** True if a check can pass with the side effects that the cluster file allows. `needs` lists alternative sets of side effects. */
export const canPass = (check: Check, ctx: CheckContext): boolean =>
  check.needs(ctx).some((effects) => effects.every((effect) => isEffectAllowed(ctx, effect)));

/** Declared tests are required whatever `require:` lists, those of routes only if the run may send chats. */
function checksOfDeclaredTests(view: RunView): readonly string[] {
  const { cluster } = view.ctx;
  const isRequired = (judged: JudgedCase): boolean =>
    testsDeclaredRoute(view, judged) ? cluster.allow.includes('spends') : declaredSpecNameOf(cluster, judged.test) !== undefined;
  return view.cases.filter(isRequired).map(({ test }) => test.check);
}

/**
 * Returns the ids of the checks that must be evaluated. A check in `require:` is required even if it does not apply to the cluster. Without
 * `require:`, all applicable checks that can pass are required. A check that the run filtered out is not required. An unknown id stays required.
 */
export function requiredChecks(view: RunView, checks: readonly Check[]): readonly string[] {
  const { selection, unknownChecks = [] } = view.record.started;
  const selectedIds = selection?.['check'] ?? [];
  const isSelected = (id: string): boolean => selectedIds.length === 0 || selectedIds.includes(id);
  const { require } = view.ctx.cluster;
  // `require: [specs]` is written to make a run stricter, so it must not release the other checks.
  const keepsDefault = require === undefined || (require.length === 1 && require[0] === SPECS_CHECK);
  const implied = keepsDefault ? possibleChecks(view, checks) : [];
  const listed = require === undefined ? [] : [...require, ...checksOfDeclaredTests(view)];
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

const isListedAsRequired = ({ ctx }: RunView, check: string): boolean => ctx.cluster.require?.includes(check) === true;

const isSkippedSpec = (judged: JudgedCase, view: RunView): boolean =>
  judged.result.status === 'not-applicable' || (judged.result.status === 'not-evaluated' && isExcused(judged, view));

/** A required check that has no test case to evaluate. */
export interface UnmetCheck {
  readonly check: string;
  /** The reason, or undefined if the run does not know the check. */
  readonly why: string | undefined;
}

function whyNothingWasEvaluated(view: RunView, id: string, testCases: readonly JudgedCase[]): string | undefined {
  const { record } = view;
  const [first] = testCases;
  if (first === undefined) {
    const isPartialRun = isFilteredOrShard(record.started) || isLeftOut(record, id) || missingShardsIn(record).length > 0;
    return isPartialRun ? undefined : 'it has no test on this cluster';
  }
  if (!isListedAsRequired(view, id)) return undefined;
  if (testCases.every(({ result }) => result.status === 'not-applicable')) return first.result.reason;
  // A shard may hold only the skipped specs of a run.
  if (id !== SPECS_CHECK || record.started.shard !== undefined) return undefined;
  return testCases.every((judged) => isSkippedSpec(judged, view)) ? 'every spec is skipped' : undefined;
}

/**
 * Returns the required checks that had nothing to evaluate: they do not apply to this cluster, do not exist, or produced no test case.
 * Having no test case is accepted in a filtered or incomplete run.
 */
export function unmetChecks(view: RunView, checks: readonly Check[]): readonly UnmetCheck[] {
  const { planned, started } = view.record;
  if (planned === undefined) return [];
  const notApplicableReasons = new Map(planned.notApplicable.map(({ check, why }) => [check, why]));
  return requiredChecks(view, checks).flatMap((id): readonly UnmetCheck[] => {
    const testCases = casesOfCheck(view, id);
    const notApplicableReason = notApplicableReasons.get(id);
    if (notApplicableReason !== undefined) return [{ check: id, why: notApplicableReason }];
    const isKnownCheck = testCases.length > 0 || started.checks.some((check) => check.id === id);
    if (!isKnownCheck) return [{ check: id, why: undefined }];
    const why = whyNothingWasEvaluated(view, id, testCases);
    return why === undefined ? [] : [{ check: id, why }];
  });
}

/** True if the test case may stay without a result, without making the run inconclusive. */
export function isExcused(judged: JudgedCase, view: RunView, failOn?: Severity): boolean {
  const skipReason = dataString(judged, 'because');
  // This identity is not meant to call the route.
  if (skipReason === 'not-a-caller') return true;
  const isRequired = isListedAsRequired(view, judged.test.check);
  if (skipReason === 'only-comments') return !isRequired;
  const spec = specOfCase(view, judged);
  if (spec !== undefined) {
    const isOptional = spec.skip !== undefined || (spec.severity === 'warning' && failOn !== 'warning');
    const lacksPermission = skipReason === 'effect-not-allowed';
    return isOptional || (lacksPermission && !isRequired);
  }
  // The spec decides whether its route works. The report names what a check could not test on that route.
  const mayHideFault = hasCode(judged, 'observer-failed', 'store-unreachable') || skipReason === 'interrupted';
  if (!isRequired && !mayHideFault && needsSpecRoute(view.ctx, judged.test)) return true;
  const lacksDeclaration = isSkippedForMissingSetting(judged.result);
  return lacksDeclaration && !isRequired && !testsDeclaredRoute(view, judged);
}
