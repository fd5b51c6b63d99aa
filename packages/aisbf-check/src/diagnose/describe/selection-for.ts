import { casesWithIds, isFailedCase, unique } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { TestCase } from '../../model/test-case.js';
import type { Claim } from '../rule.js';
import type { Selection } from './follow-up.js';

// Finds the smallest selection of checks with which a user can reproduce a claim (a proposed finding).

/** Most failures are compared with these control checks, which show that nodes respond, identities are accepted and chats complete. */
const CONTROL_CHECKS = ['node-health', 'identities', 'route-matrix'];

/** Returns the run with only the test cases that the selection includes. */
export function narrowedTo<V extends RunView>(view: V, selection: Selection): V {
  const { checks, identity } = selection;
  const isSelected = (testCase: TestCase): boolean => {
    const hasSelectedCheck = checks === undefined || checks.includes(testCase.check);
    const hasSelectedIdentity = identity === undefined || testCase.identity === undefined || testCase.identity === identity;
    return hasSelectedCheck && hasSelectedIdentity;
  };
  const cells = view.cells.filter(({ cell: testCase }) => isSelected(testCase));
  // A run from several machines has one more view for each machine (vantage point).
  if (view.vantages === undefined) return { ...view, cells };
  return { ...view, cells, vantages: view.vantages.map((vantage) => narrowedTo(vantage, selection)) };
}

/** Returns a key that is equal for claims with the same suspects. */
const suspectsKey = ({ finding }: Claim): string =>
  finding.culprits
    .map(({ factor: kind, level: name }) => `${kind} ${name}`)
    .toSorted()
    .join();

/** Returns the checks of these test cases, sorted by their number of failures, highest first. */
function checksOf(cases: readonly JudgedCase[]): readonly string[] {
  const relevant = cases.some(isFailedCase) ? cases.filter(isFailedCase) : cases;
  const count = (check: string): number => relevant.filter(({ cell }) => cell.check === check).length;
  return unique(relevant.map(({ cell }) => cell.check)).toSorted((a, b) => count(b) - count(a));
}

/**
 * Returns the narrowest selection that reproduces a finding. It tries each single check, then all checks with failures, then those with a
 * control check, and finally the whole run. Many findings rest on a comparison with other nodes or checks that a narrow run does not make.
 *
 * @param claimsIn diagnoses the run again with only the selected test cases
 */
export function selectionFor(view: RunView, claim: Claim, claimsIn: (selection: Selection) => readonly Claim[]): Selection {
  const checks = checksOf(casesWithIds(view, claim.explains));
  const [suspect, another] = claim.finding.culprits;
  // If one identity is the only suspect, the run can be narrowed to that identity too.
  const identity = suspect?.factor === 'identity' && another === undefined ? suspect.level : undefined;
  const single = checks.map((check): Selection => ({ checks: [check] }));
  const [mainCheck = ''] = checks;
  const withControls = [...CONTROL_CHECKS.map((control) => [mainCheck, control]), [...checks, ...CONTROL_CHECKS]];
  const candidates = [
    ...(identity === undefined ? [] : single.map((one) => ({ ...one, identity }))),
    ...single,
    { checks },
    ...withControls.map((ids) => ({ checks: unique(ids) })),
  ];
  const reproducesFinding = (selection: Selection): boolean =>
    claimsIn(selection).some((one) => one.finding.id === claim.finding.id && suspectsKey(one) === suspectsKey(claim));
  return candidates.find(reproducesFinding) ?? {};
}
