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
  /** `warning`: warnings fail as well. */
  readonly failOn?: Severity;
}

const isAllowed = (effect: Effect, allow: readonly Allowance[]): boolean => effect === 'read' || allow.includes(effect);

/** Whether a check can reach a pass with the effects that are allowed. */
export const canPass = (check: Check, ctx: CheckContext): boolean =>
  check.needs(ctx).some((effects) => effects.every((effect) => isAllowed(effect, ctx.cluster.allow)));

/** A run that may spend must test every declared route, whatever `require:` names. */
const checksOfDeclaredRoutes = (view: RunView): readonly string[] =>
  view.ctx.cluster.allow.includes('spends')
    ? view.cells.flatMap((testCase) => (testsDeclaredRoute(view, testCase) ? testCase.cell.check : []))
    : [];

const checkOfSpecs = (view: RunView): readonly string[] => (specCases(view).length > 0 ? [SPECS_CHECK] : []);

/**
 * Ids of the checks that must be evaluated: those that `require:` names, with or without a subject; left out, those with a subject that can
 * pass with what is allowed. Checks that the run was narrowed away from are never required; an id that no check has always is.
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

/** Those with a subject that can pass with what is allowed. */
function possibleChecks(view: RunView, checks: readonly Check[]): readonly string[] {
  const without = new Set(view.record.planned?.notApplicable.map((one) => one.check));
  // A record judged again later must not be held against checks that came after it.
  return view.record.started.checks
    .map(({ id }) => id)
    .filter((id) => {
      if (without.has(id)) return false;
      const known = checks.find((check) => check.id === id);
      // One that ran and is not here now cannot be judged, which is no pass.
      return known === undefined ? casesOf(view, id).length > 0 : canPass(known, view.ctx);
    });
}

/** A required check without a test case that could come to a result. */
export interface Unmet {
  readonly check: string;
  /** Why there is none; undefined where the run does not know the check. */
  readonly why: string | undefined;
}

/**
 * Required checks of which nothing was to be judged: what `require:` names and has no subject here, or is no check at all, and what gave no
 * test case though it applies. In a narrowed run a check may have none for that alone.
 */
export function unmetChecks(view: RunView, checks: readonly Check[]): readonly Unmet[] {
  const { planned, started } = view.record;
  if (planned === undefined) return [];
  const demanded = view.ctx.cluster.require !== undefined;
  const without = new Map(planned.notApplicable.map(({ check, why }) => [check, why]));
  return requiredChecks(view, checks).flatMap((id): readonly Unmet[] => {
    const own = casesOf(view, id);
    const lacks = without.get(id);
    if (lacks !== undefined) return [{ check: id, why: lacks }];
    if (own.length > 0)
      return demanded && own.every(({ verdict }) => verdict.status === 'not-applicable')
        ? [{ check: id, why: own[0]?.verdict.reason }]
        : [];
    if (!started.checks.some((one) => one.id === id)) return [{ check: id, why: undefined }];
    return isNarrowed(started) || gapsIn(view.record).length > 0 ? [] : [{ check: id, why: 'it has no test case on this cluster' }];
  });
}

/** Whether a finding makes the exit code 1. */
export const failsRun = ({ waived, severity }: Finding, failOn: Severity = 'error'): boolean =>
  waived === null && (severity !== 'warning' || failOn === 'warning');

/**
 * 1: an unwaived finding of severity error or critical (or warning, where asked for); 2: a shard is missing, no test case came to a pass or a fail, a required check
 * has no subject or no test case at all, or has unknown or not-evaluated test cases that no finding accounts for; else 0.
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

/** Our own account may not look there: the finding that says so is about the cluster file, and the test case stays open. */
const isDenied = (testCase: JudgedCase): boolean => hasCode(testCase, 'store-access') && hasErrorClass(testCase, 'store-denied');

/** Test cases of required checks that came to neither pass nor fail, and that no finding accounts for. */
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
