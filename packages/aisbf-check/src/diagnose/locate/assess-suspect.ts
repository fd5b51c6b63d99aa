import { FAILURE_RATES } from './assumptions.js';
import type { Model } from './models.js';
import { marginalPosterior, type WeightedModel } from './posterior.js';
import type { HypothesisGroup } from './suspects.js';

/** The confidence that a suspect is a cause, and the alternatives to it. */
export interface SuspectAssessment {
  readonly suspect: HypothesisGroup;
  readonly isSure: boolean;
  /** The fraction of the exposed requests that it fails. */
  readonly rate: number;
  /** Its posterior probability. */
  readonly share: number;
  readonly rivals: readonly HypothesisGroup[];
}

/** A cause is reported without rivals if it reaches this posterior probability and leads by the margin below. */
const MIN_SURE_POSTERIOR = 0.98;
/** The lead in log evidence that is required over every model without the cause. The prior's preference for simple models does not count. */
const MIN_LOG_EVIDENCE_MARGIN = 1.5;
/** A model whose log evidence is lower by this much (a Bayes factor of 20) is ruled out. */
const RULED_OUT_LOG_EVIDENCE = 3;
/** Rivals are listed until they and the cause reach this posterior probability together. */
const CREDIBLE_SET_POSTERIOR = 0.99;
const MIN_RIVAL_POSTERIOR = 0.002;
const MAX_RIVALS = 12;

/** Returns the suspects that other plausible models name and the best model does not, with their posterior probabilities, highest first. */
function rivalsIn(others: readonly WeightedModel[], best: Model): readonly (readonly [HypothesisGroup, number])[] {
  const named = new Set(best.suspects.flatMap(({ parts }) => parts));
  const rivals = new Map<HypothesisGroup, number>();
  for (const { model, share } of others) {
    if (model.logEvidence < best.logEvidence - RULED_OUT_LOG_EVIDENCE) continue;
    const newSuspects = model.suspects.filter(({ parts }) => parts.some((part) => !named.has(part)));
    for (const suspect of newSuspects) rivals.set(suspect, (rivals.get(suspect) ?? 0) + share);
  }
  return [...rivals].toSorted(([, a], [, b]) => b - a);
}

/**
 * Assesses one suspect of the best model (the most probable set of causes) by comparing that model with the others.
 *
 * @param certainty the probability that a group has exactly the right members; 1 for other suspects
 */
export function assessSuspect(
  suspect: HypothesisGroup,
  best: Model,
  weighed: readonly WeightedModel[],
  certainty: number,
): SuspectAssessment {
  const share = Math.min(certainty, ...suspect.parts.map((part) => marginalPosterior(part, weighed)));
  const rate = FAILURE_RATES[best.rates[best.suspects.indexOf(suspect)] ?? 0] ?? 0;
  const others = weighed.filter(({ model, parts }) => model !== best && !suspect.parts.every((part) => parts.has(part)));
  const hasCloseCompetitor = others.some(
    ({ model }) => model.suspects.length <= best.suspects.length && model.logEvidence > best.logEvidence - MIN_LOG_EVIDENCE_MARGIN,
  );
  if (share >= MIN_SURE_POSTERIOR && !hasCloseCompetitor) return { suspect, isSure: true, rate, share, rivals: [] };
  const rivals: HypothesisGroup[] = [];
  let covered = share;
  for (const [rival, posterior] of rivalsIn(others, best)) {
    const isEnough = covered >= CREDIBLE_SET_POSTERIOR && rivals.length > 0;
    if (isEnough || posterior < MIN_RIVAL_POSTERIOR || rivals.length >= MAX_RIVALS) break;
    rivals.push(rival);
    covered += posterior;
  }
  return { suspect, isSure: false, rate, share, rivals };
}
