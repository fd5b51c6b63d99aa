import { groupBy, maxBy } from 'es-toolkit';
import type { CaseId } from '../../model/case-id.js';
import type { Claim } from '../rule.js';
import type { Outranks } from './outranks.js';

interface Candidate {
  readonly claim: Claim;
  /** The test cases that the claim explains, among those that need an explanation. */
  readonly covers: ReadonlySet<CaseId>;
  /** The position in which the claim was proposed. It breaks ties, so that the result does not depend on names. */
  readonly index: number;
}

/** True if the first candidate is better than the second. */
type IsBetter = (first: Candidate, second: Candidate) => boolean;

/**
 * Picks few claims that together explain the target test cases, and returns them in their original order.
 * This is the set cover problem, and the solution is greedy.
 * @param isPreferred tells whether one finding outranks another, as a specific finding outranks a vague one
 * @example Claim A explains the tests 1, 2, 3 and 4, B explains 1, 2 and 5, and C explains 3, 4 and 6. Only B explains 5 and only C
 * explains 6, so those two are picked first. A is then not needed.
 */
export function pickCoveringClaims(claims: readonly Claim[], targets: ReadonlySet<CaseId>, isPreferred: Outranks): readonly Claim[] {
  const isTarget = (id: CaseId): boolean => targets.has(id);
  const candidates = claims
    .map((claim, index): Candidate => ({ claim, index, covers: new Set(claim.explains.filter(isTarget)) }))
    .filter(({ covers }) => covers.size > 0);
  const outranks: IsBetter = (first, second) => isPreferred(first.claim.finding.id, second.claim.finding.id);
  const needed = dropRedundant(candidates, outranks);
  const picked = pickGreedily(sortByRank(needed, outranks));
  return picked.toSorted((a, b) => a.index - b.index).map(({ claim }) => claim);
}

/**
 * Drops each candidate whose test cases are all covered by a better one. "Better" is decided first by rank, and then by size and position.
 * These are two steps, because in a single one A could drop B by rank, B drop C by position, and C drop A by position.
 */
function dropRedundant(candidates: readonly Candidate[], outranks: IsBetter): readonly Candidate[] {
  const notOutranked = dropCoveredByBetter(candidates, outranks);
  return dropCoveredByBetter(notOutranked, (first, second) => {
    // A large, vague claim never drops a specific one that outranks it.
    if (outranks(second, first)) return false;
    return first.covers.size > second.covers.size || first.index < second.index;
  });
}

function dropCoveredByBetter(candidates: readonly Candidate[], isBetter: IsBetter): readonly Candidate[] {
  return candidates.filter((candidate) => {
    const coversCandidate = (other: Candidate): boolean => other !== candidate && isSubset(candidate.covers, other.covers);
    return !candidates.some((other) => coversCandidate(other) && isBetter(other, candidate));
  });
}

const isSubset = (part: ReadonlySet<CaseId>, whole: ReadonlySet<CaseId>): boolean => [...part].every((id) => whole.has(id));

/** Puts the candidates first that the fewest others outrank, because the greedy search takes the first of equally good ones. */
function sortByRank(candidates: readonly Candidate[], outranks: IsBetter): readonly Candidate[] {
  const countBetter = (candidate: Candidate): number => candidates.filter((other) => outranks(other, candidate)).length;
  const ranked = candidates.map((candidate) => ({ candidate, betterCount: countBetter(candidate) }));
  return ranked.toSorted((a, b) => a.betterCount - b.betterCount).map(({ candidate }) => candidate);
}

/**
 * Each round picks a claim that is the only explanation of some test case. If there is none, it picks the claim that explains the most
 * remaining test cases. A claim that is probably an effect of the picked ones is taken only if no other is left.
 */
function pickGreedily(candidates: readonly Candidate[]): readonly Candidate[] {
  const pairs = candidates.flatMap((candidate) => [...candidate.covers].map((id) => ({ id, candidate })));
  const candidatesByCase = groupBy(pairs, ({ id }) => id);
  const hasOneCandidate = (id: CaseId): boolean => candidatesByCase[id]?.length === 1;
  const indispensable = new Set(candidates.filter(({ covers }) => [...covers].some(hasOneCandidate)));
  // The gain of a candidate is the number of its test cases that are still unexplained.
  const gains = new Map(candidates.map((candidate) => [candidate, candidate.covers.size]));
  const gainOf = (candidate: Candidate): number => gains.get(candidate) ?? 0;
  const explained = new Set<CaseId>();
  // Some claims list their own evidence in `restsOn`. If all that evidence is explained already, the claim is probably an effect.
  const isProbablyEffect = ({ claim }: Candidate): boolean => claim.restsOn?.every((id) => explained.has(id)) === true;

  const pickNext = (): Candidate | undefined => {
    const useful = candidates.filter((candidate) => gainOf(candidate) > 0);
    const soleExplanation = useful.find((candidate) => indispensable.has(candidate));
    if (soleExplanation !== undefined) return soleExplanation;
    const independent = useful.filter((candidate) => !isProbablyEffect(candidate));
    return maxBy(independent, gainOf) ?? maxBy(useful, gainOf);
  };

  const picked: Candidate[] = [];
  for (let next = pickNext(); next !== undefined; next = pickNext()) {
    picked.push(next);
    for (const id of next.claim.explains) {
      if (explained.has(id)) continue;
      for (const { candidate } of candidatesByCase[id] ?? []) gains.set(candidate, gainOf(candidate) - 1);
      explained.add(id);
    }
  }
  return picked;
}
