import { FAILURE_RATES } from './assumptions.js';
import type { Model } from './models.js';
import { marginalPosterior, type WeightedModel } from './posterior.js';
import type { HypothesisGroup } from './suspects.js';

export interface SuspectAssessment {
  readonly suspect: HypothesisGroup;
  readonly isSure: boolean;
  /** The fraction of the requests exposed to the suspect that fail because of it. */
  readonly rate: number;
  /** The posterior probability that the suspect is a cause. */
  readonly share: number;
  /** The suspects that other plausible models blame instead. */
  readonly rivals: readonly HypothesisGroup[];
}

/** A suspect is certain if it reaches this posterior probability and also leads by MIN_LOG_EVIDENCE_MARGIN. */
const MIN_SURE_POSTERIOR = 0.98;
/** The required lead in log evidence over the models without the suspect. Evidence excludes the prior, so the lead must come from the data. */
const MIN_LOG_EVIDENCE_MARGIN = 1.5;
/** A model whose log evidence is lower by this much (a Bayes factor of 20) is ruled out. */
const RULED_OUT_LOG_EVIDENCE = 3;
/** Rivals are added to the list until their posterior probabilities and that of the suspect add up to this value. */
const CREDIBLE_SET_POSTERIOR = 0.99;
const MIN_RIVAL_POSTERIOR = 0.002;
const MAX_RIVALS = 12;

/** Returns the suspects that other plausible models name and the best model does not, with their posterior probabilities, highest first. */
function rivalsIn(otherModels: readonly WeightedModel[], best: Model): readonly (readonly [HypothesisGroup, number])[] {
  const blamedByBest = new Set(best.suspects.flatMap(({ parts }) => parts));
  const rivals = new Map<HypothesisGroup, number>();
  for (const { model, share } of otherModels) {
    if (model.logEvidence < best.logEvidence - RULED_OUT_LOG_EVIDENCE) continue;
    const newSuspects = model.suspects.filter(({ parts }) => parts.some((part) => !blamedByBest.has(part)));
    for (const suspect of newSuspects) rivals.set(suspect, (rivals.get(suspect) ?? 0) + share);
  }
  return [...rivals].toSorted(([, a], [, b]) => b - a);
}

/** For a group of nodes, `certainty` is the probability that the group has exactly the right members. Otherwise it is 1. */
export function assessSuspect(
  suspect: HypothesisGroup,
  best: Model,
  weightedModels: readonly WeightedModel[],
  certainty: number,
): SuspectAssessment {
  const posteriorOfSuspect = Math.min(certainty, ...suspect.parts.map((part) => marginalPosterior(part, weightedModels)));
  const rateIndex = best.rates[best.suspects.indexOf(suspect)] ?? 0;
  const rate = FAILURE_RATES[rateIndex] ?? 0;
  const modelsWithoutSuspect = weightedModels.filter(
    ({ model, parts }) => model !== best && !suspect.parts.every((part) => parts.has(part)),
  );
  const hasCloseCompetitor = modelsWithoutSuspect.some(
    ({ model }) => model.suspects.length <= best.suspects.length && model.logEvidence > best.logEvidence - MIN_LOG_EVIDENCE_MARGIN,
  );
  if (posteriorOfSuspect >= MIN_SURE_POSTERIOR && !hasCloseCompetitor)
    return { suspect, isSure: true, rate, share: posteriorOfSuspect, rivals: [] };
  const rivals: HypothesisGroup[] = [];
  let cumulativePosterior = posteriorOfSuspect;
  for (const [rival, posterior] of rivalsIn(modelsWithoutSuspect, best)) {
    const isEnough = cumulativePosterior >= CREDIBLE_SET_POSTERIOR && rivals.length > 0;
    if (isEnough || posterior < MIN_RIVAL_POSTERIOR || rivals.length >= MAX_RIVALS) break;
    rivals.push(rival);
    cumulativePosterior += posterior;
  }
  return { suspect, isSure: false, rate, share: posteriorOfSuspect, rivals };
}
