import { casesNamed, failed, unique } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Claim } from '../rule.js';
import type { Selection } from './follow-up.js';

/** What failures are most often held against: does the node respond, is the identity accepted, do chats complete. */
const CONTROLS = ['node-health', 'identities', 'route-matrix'];

/** What a run of that selection would judge. */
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

/** Checks with its failures, the one with most first. */
function checksOf(cases: readonly JudgedCase[]): readonly string[] {
  const own = cases.some(failed) ? cases.filter(failed) : cases;
  const count = (check: string): number => own.filter(({ cell }) => cell.check === check).length;
  return unique(own.map(({ cell }) => cell.check)).toSorted((a, b) => count(b) - count(a));
}

/**
 * The least to diagnose again so that the same finding comes out: one check, those with its failures, with a control beside them, or everything. Many findings stand on a
 * comparison, with other nodes or other checks, that a narrower run does not make.
 *
 * @param claimsIn what a diagnosis claims of a run with that selection
 */
export function selectionFor(view: RunView, claim: Claim, claimsIn: (selection: Selection) => readonly Claim[]): Selection {
  const checks = checksOf(casesNamed(view, claim.explains));
  const [suspect, another] = claim.finding.culprits;
  const identity = suspect?.factor === 'identity' && another === undefined ? suspect.level : undefined;
  const single = checks.map((check): Selection => ({ checks: [check] }));
  const [most = ''] = checks;
  const controlled = [...CONTROLS.map((control) => [most, control]), [...checks, ...CONTROLS]];
  const candidates = [
    ...(identity === undefined ? [] : single.map((one) => ({ ...one, identity }))),
    ...single,
    { checks },
    ...controlled.map((own) => ({ checks: unique(own) })),
  ];
  const shows = (selection: Selection): boolean =>
    claimsIn(selection).some((one) => one.finding.id === claim.finding.id && suspectsOf(one) === suspectsOf(claim));
  return candidates.find(shows) ?? {};
}
