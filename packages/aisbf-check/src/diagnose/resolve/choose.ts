import { groupBy, maxBy, partition } from 'es-toolkit';
import { didNotPass, failed } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import type { CaseId } from '../../model/case-id.js';
import type { Claim } from '../rule.js';
import { type Outranks, outranks } from './outranks.js';

interface Candidate {
  readonly claim: Claim;
  readonly covers: ReadonlySet<CaseId>;
  /** Order of proposal: the last word between equals, so that nothing hangs on names. */
  readonly index: number;
}

const isSubset = (a: ReadonlySet<CaseId>, b: ReadonlySet<CaseId>): boolean => [...a].every((id) => b.has(id));

/**
 * The preferred ones first, without those that another one makes needless: it covers all that they cover, and outranks them or at least is
 * not outranked by them.
 */
function ranked(all: readonly Candidate[], isPreferred: Outranks): readonly Candidate[] {
  const wins = (one: Candidate, other: Candidate): boolean => isPreferred(one.claim.finding.id, other.claim.finding.id);
  const isFirst = (one: Candidate, other: Candidate): boolean => one.covers.size > other.covers.size || one.index < other.index;
  const without = (candidates: readonly Candidate[], isBetter: (one: Candidate, other: Candidate) => boolean): readonly Candidate[] =>
    candidates.filter((one) => !candidates.some((other) => other !== one && isSubset(one.covers, other.covers) && isBetter(other, one)));
  // One after the other: both at once could exclude each of three in turn.
  const left = without(without(all, wins), (one, other) => isFirst(one, other) && !wins(other, one));
  const above = new Map(left.map((one) => [one, left.filter((other) => wins(other, one)).length]));
  return left.toSorted((a, b) => (above.get(a) ?? 0) - (above.get(b) ?? 0));
}

/**
 * Names the surest cause, takes away what follows from it, and looks at the rest again. Surest is a claim that alone explains some failure; then one
 * whose own evidence is no effect of a cause already named; then the one that explains most.
 */
function causeAfterCause(candidates: readonly Candidate[]): readonly Candidate[] {
  const covering = groupBy(
    candidates.flatMap((candidate) => [...candidate.covers].map((id) => ({ id, candidate }))),
    ({ id }) => id,
  );
  const sole = new Set(candidates.filter(({ covers }) => [...covers].some((id) => covering[id]?.length === 1)));
  const gains = new Map(candidates.map((candidate) => [candidate, candidate.covers.size]));
  const gain = (candidate: Candidate): number => gains.get(candidate) ?? 0;
  const explained = new Set<CaseId>();
  const isEffect = ({ claim }: Candidate): boolean => claim.restsOn?.every((id) => explained.has(id)) === true;
  const named: Candidate[] = [];
  for (;;) {
    const left = candidates.filter((one) => gain(one) > 0);
    const surest =
      left.find((one) => sole.has(one)) ??
      maxBy(
        left.filter((one) => !isEffect(one)),
        gain,
      ) ??
      maxBy(left, gain);
    if (surest === undefined) return named;
    named.push(surest);
    for (const id of surest.claim.explains) {
      if (!explained.has(id)) for (const { candidate } of covering[id] ?? []) gains.set(candidate, gain(candidate) - 1);
      explained.add(id);
    }
  }
}

function cover(claims: readonly Claim[], targets: ReadonlySet<CaseId>, isPreferred: Outranks): readonly Claim[] {
  const all = claims
    .map((claim, index): Candidate => ({ claim, index, covers: new Set(claim.explains.filter((id) => targets.has(id))) }))
    .filter((candidate) => candidate.covers.size > 0);
  return causeAfterCause(ranked(all, isPreferred))
    .toSorted((a, b) => a.index - b.index)
    .map(({ claim }) => claim);
}

/**
 * Claims that account for every red cell that any claim accounts for; of two for the same cells the one whose finding is preferred, else the one
 * proposed first. Claims that account for no red cell at all (a store nobody could reach) are taken for the open cells that remain.
 */
export function choose(
  claims: readonly Claim[],
  red: ReadonlySet<CaseId>,
  open: ReadonlySet<CaseId>,
  isPreferred: Outranks = outranks,
): readonly Claim[] {
  const forRed = cover(claims, red, isPreferred);
  const explained = new Set(forRed.flatMap((claim) => claim.explains));
  const withoutRed = claims.filter((claim) => !claim.explains.some((id) => red.has(id)));
  const stillOpen = new Set([...open].filter((id) => !explained.has(id)));
  const isSuperseded = ({ finding, explains }: Claim): boolean =>
    forRed.some((chosen) => {
      const failures = explains.filter((id) => red.has(id));
      return isPreferred(chosen.finding.id, finding.id) && failures.length > 0 && failures.every((id) => chosen.explains.includes(id));
    });
  const alone = claims.filter((claim) => claim.standsAlone && !isSuperseded(claim));
  return [...new Set([...forRed, ...cover(withoutRed, stillOpen, isPreferred), ...alone])];
}

/** {@link choose} as a step of the resolver. */
export function chooseCauses(view: RunView, claims: readonly Claim[]): readonly Claim[] {
  const [failing, inconclusive] = partition(view.cells.filter(didNotPass), failed);
  return choose(claims, new Set(failing.map(({ id }) => id)), new Set(inconclusive.map(({ id }) => id)));
}
