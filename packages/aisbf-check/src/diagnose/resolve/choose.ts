import { groupBy, maxBy, partition } from 'es-toolkit';
import { didNotPass, isFailedCase } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import type { CaseId } from '../../model/case-id.js';
import type { Claim } from '../rule.js';
import { type Outranks, outranks } from './outranks.js';

interface Candidate {
  readonly claim: Claim;
  /** The test cases that the claim explains, among those that need an explanation. */
  readonly covers: ReadonlySet<CaseId>;
  /** The position in which the claim was proposed. It breaks ties, so that the result does not depend on names. */
  readonly index: number;
}

const isSubset = (a: ReadonlySet<CaseId>, b: ReadonlySet<CaseId>): boolean => [...a].every((id) => b.has(id));

/**
 * Drops redundant candidates and sorts the rest, preferred ones first. A candidate is redundant if a better candidate covers all its test
 * cases. In the first pass, the better candidate is one that outranks it. In the second pass, it is one that is larger or was proposed earlier.
 */
function rankCandidates(all: readonly Candidate[], isPreferred: Outranks): readonly Candidate[] {
  const outranksCandidate = (one: Candidate, other: Candidate): boolean => isPreferred(one.claim.finding.id, other.claim.finding.id);
  const isLargerOrEarlier = (one: Candidate, other: Candidate): boolean => one.covers.size > other.covers.size || one.index < other.index;
  const dropDominated = (candidates: readonly Candidate[], isBetter: (one: Candidate, other: Candidate) => boolean): readonly Candidate[] =>
    candidates.filter((one) => !candidates.some((other) => other !== one && isSubset(one.covers, other.covers) && isBetter(other, one)));
  // The 2 criteria are applied in turn. Applied together, they could make 3 candidates eliminate each other in a cycle.
  const notOutranked = dropDominated(all, outranksCandidate);
  const remaining = dropDominated(notOutranked, (one, other) => isLargerOrEarlier(one, other) && !outranksCandidate(other, one));
  const outrankedByCount = new Map(remaining.map((one) => [one, remaining.filter((other) => outranksCandidate(other, one)).length]));
  return remaining.toSorted((a, b) => (outrankedByCount.get(a) ?? 0) - (outrankedByCount.get(b) ?? 0));
}

/**
 * Solves the set cover greedily. Each round picks a claim that is the only explanation of some failure. If there is none, the round picks the
 * claim that explains the most remaining failures. A claim whose evidence is already explained by the picked claims is considered last.
 */
function pickGreedily(candidates: readonly Candidate[]): readonly Candidate[] {
  const candidatesByCase = groupBy(
    candidates.flatMap((candidate) => [...candidate.covers].map((id) => ({ id, candidate }))),
    ({ id }) => id,
  );
  const indispensable = new Set(candidates.filter(({ covers }) => [...covers].some((id) => candidatesByCase[id]?.length === 1)));
  // The gain of a candidate is the number of its test cases that are still unexplained.
  const gains = new Map(candidates.map((candidate) => [candidate, candidate.covers.size]));
  const gain = (candidate: Candidate): number => gains.get(candidate) ?? 0;
  const explained = new Set<CaseId>();
  const hasExplainedEvidence = ({ claim }: Candidate): boolean => claim.restsOn?.every((id) => explained.has(id)) === true;
  const pickNext = (): Candidate | undefined => {
    const remaining = candidates.filter((candidate) => gain(candidate) > 0);
    const soleExplanation = remaining.find((candidate) => indispensable.has(candidate));
    if (soleExplanation !== undefined) return soleExplanation;
    const independent = remaining.filter((candidate) => !hasExplainedEvidence(candidate));
    return maxBy(independent, gain) ?? maxBy(remaining, gain);
  };
  const picked: Candidate[] = [];
  for (;;) {
    const next = pickNext();
    if (next === undefined) return picked;
    picked.push(next);
    for (const id of next.claim.explains) {
      if (explained.has(id)) continue;
      for (const { candidate } of candidatesByCase[id] ?? []) gains.set(candidate, gain(candidate) - 1);
      explained.add(id);
    }
  }
}

/** Picks claims that together explain the target test cases, and returns them in their original order. */
function pickCoveringClaims(claims: readonly Claim[], targets: ReadonlySet<CaseId>, isPreferred: Outranks): readonly Claim[] {
  const all = claims
    .map((claim, index): Candidate => ({ claim, index, covers: new Set(claim.explains.filter((id) => targets.has(id))) }))
    .filter((candidate) => candidate.covers.size > 0);
  return pickGreedily(rankCandidates(all, isPreferred))
    .toSorted((a, b) => a.index - b.index)
    .map(({ claim }) => claim);
}

/**
 * Picks the claims to report, so that they explain as many failed test cases as possible. If 2 claims explain the same test cases, the
 * preferred finding wins, and then the earlier claim. Some claims explain no failure, such as a claim that MySQL is unreachable. Those claims
 * are picked only to explain the remaining inconclusive test cases.
 */
export function choose(
  claims: readonly Claim[],
  failedIds: ReadonlySet<CaseId>,
  inconclusiveIds: ReadonlySet<CaseId>,
  isPreferred: Outranks = outranks,
): readonly Claim[] {
  const forFailures = pickCoveringClaims(claims, failedIds, isPreferred);
  const explained = new Set(forFailures.flatMap((claim) => claim.explains));
  const claimsWithoutFailures = claims.filter((claim) => !claim.explains.some((id) => failedIds.has(id)));
  const unexplainedInconclusiveIds = new Set([...inconclusiveIds].filter((id) => !explained.has(id)));
  const isSuperseded = ({ finding, explains }: Claim): boolean =>
    forFailures.some((chosen) => {
      const failures = explains.filter((id) => failedIds.has(id));
      return isPreferred(chosen.finding.id, finding.id) && failures.length > 0 && failures.every((id) => chosen.explains.includes(id));
    });
  // A standalone claim is based on what nodes report about themselves, so it needs no failed test case.
  const standalone = claims.filter((claim) => claim.standsAlone && !isSuperseded(claim));
  return [
    ...new Set([...forFailures, ...pickCoveringClaims(claimsWithoutFailures, unexplainedInconclusiveIds, isPreferred), ...standalone]),
  ];
}

export function chooseCauses(view: RunView, claims: readonly Claim[]): readonly Claim[] {
  const [failing, inconclusive] = partition(view.cells.filter(didNotPass), isFailedCase);
  return choose(claims, new Set(failing.map(({ id }) => id)), new Set(inconclusive.map(({ id }) => id)));
}
