import { uniq } from 'es-toolkit';
import { casesWithIds, isFailedCase } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { fingerprintOf } from '../../model/fingerprint.js';
import type { TestCase } from '../../model/test-case.js';
import type { Selection } from '../phrases/follow-up.js';
import type { Claim } from '../rule.js';

/** These control checks show that nodes respond, identities are accepted and chats complete. Many findings need them for comparison. */
const CONTROL_CHECKS = ['node-health', 'identities', 'route-matrix'];

export function narrowedTo<V extends RunView>(view: V, selection: Selection): V {
  const { checks, identity } = selection;
  const isSelected = (test: TestCase): boolean => {
    const hasSelectedCheck = checks === undefined || checks.includes(test.check);
    const hasSelectedIdentity = identity === undefined || test.identity === undefined || test.identity === identity;
    return hasSelectedCheck && hasSelectedIdentity;
  };
  const cases = view.cases.filter(({ test }) => isSelected(test));
  if (view.vantages === undefined) return { ...view, cases };
  return { ...view, cases, vantages: view.vantages.map((vantage) => narrowedTo(vantage, selection)) };
}

/** Returns the checks of the failed test cases, or of all test cases if none failed. The check with the most such test cases comes first. */
function checksOf(cases: readonly JudgedCase[]): readonly string[] {
  const relevant = cases.some(isFailedCase) ? cases.filter(isFailedCase) : cases;
  const count = (check: string): number => relevant.filter(({ test }) => test.check === check).length;
  return uniq(relevant.map(({ test }) => test.check)).toSorted((a, b) => count(b) - count(a));
}

/** Returns the narrowest selection that reproduces a finding, or else the empty one. Many findings need several checks. */
export function selectionFor(view: RunView, claim: Claim, claimsIn: (selection: Selection) => readonly Claim[]): Selection {
  const checks = checksOf(casesWithIds(view, claim.explains));
  const [firstSuspect, secondSuspect] = claim.finding.culprits;
  const identity = firstSuspect?.factor === 'identity' && secondSuspect === undefined ? firstSuspect.level : undefined;
  const oneCheck = checks.map((check): Selection => ({ checks: [check] }));
  const oneCheckAndIdentity = identity === undefined ? [] : oneCheck.map((selection) => ({ ...selection, identity }));
  const [mainCheck = ''] = checks;
  const mainCheckAndOneControl = CONTROL_CHECKS.map((control) => ({ checks: uniq([mainCheck, control]) }));
  const allChecksAndControls = { checks: uniq([...checks, ...CONTROL_CHECKS]) };
  const candidates = [...oneCheckAndIdentity, ...oneCheck, { checks }, ...mainCheckAndOneControl, allChecksAndControls];
  const reproducesFinding = (selection: Selection): boolean =>
    claimsIn(selection).some((one) => fingerprintOf(one.finding) === fingerprintOf(claim.finding));
  return candidates.find(reproducesFinding) ?? {};
}
