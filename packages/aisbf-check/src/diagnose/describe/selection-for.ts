import { casesNamed, failed, unique } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Claim } from '../rule.js';
import type { Selection } from './follow-up.js';

/** Most failures are compared with these checks, which show that nodes respond, identities are accepted and chats complete. */
const CONTROL_CHECKS = ['node-health', 'identities', 'route-matrix'];

/** Returns the run with only the test cases that the selection includes. */
export function narrowedTo<V extends RunView>(view: V, selection: Selection): V {
  const { checks, identity } = selection;
  const cells = view.cells.filter(
    ({ cell }) =>
      (checks?.includes(cell.check) ?? true) && (identity === undefined || cell.identity === undefined || cell.identity === identity),
  );
  const { vantages } = view;
  return { ...view, cells, ...(vantages === undefined ? {} : { vantages: vantages.map((one) => narrowedTo(one, selection)) }) };
}

const suspectsOf = ({ finding }: Claim): string =>
  finding.culprits
    .map(({ factor, level }) => `${factor} ${level}`)
    .toSorted()
    .join();

/** Returns the checks of these test cases, sorted by their number of failures, highest first. */
function checksOf(cases: readonly JudgedCase[]): readonly string[] {
  const relevant = cases.some(failed) ? cases.filter(failed) : cases;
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
  const checks = checksOf(casesNamed(view, claim.explains));
  const [suspect, another] = claim.finding.culprits;
  const identity = suspect?.factor === 'identity' && another === undefined ? suspect.level : undefined;
  const single = checks.map((check): Selection => ({ checks: [check] }));
  const [mainCheck = ''] = checks;
  const controlled = [...CONTROL_CHECKS.map((control) => [mainCheck, control]), [...checks, ...CONTROL_CHECKS]];
  const candidates = [
    ...(identity === undefined ? [] : single.map((one) => ({ ...one, identity }))),
    ...single,
    { checks },
    ...controlled.map((ids) => ({ checks: unique(ids) })),
  ];
  const reproducesFinding = (selection: Selection): boolean =>
    claimsIn(selection).some((one) => one.finding.id === claim.finding.id && suspectsOf(one) === suspectsOf(claim));
  return candidates.find(reproducesFinding) ?? {};
}
