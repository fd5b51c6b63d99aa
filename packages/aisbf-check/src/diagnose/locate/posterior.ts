import { logSumExp } from './log-sum.js';
import type { Model } from './models.js';

const blamedComponentsOf = ({ suspects }: Model): ReadonlySet<string> => new Set(suspects.flatMap(({ parts }) => parts));

export interface WeightedModel {
  readonly model: Model;
  /** The ids of the components that the model blames. */
  readonly parts: ReadonlySet<string>;
  /** The posterior probability of the model. */
  readonly share: number;
}

/** A model whose log score is this far below the best (about 1 in a million) changes no result. */
const NEGLIGIBLE_LOG_RATIO = 14;

/** Normalizes the scores of the models to posterior probabilities, and returns the most probable first. */
export function computePosterior(models: readonly Model[]): readonly WeightedModel[] {
  const bestScore = models.reduce((most, { score }) => Math.max(most, score), Number.NEGATIVE_INFINITY);
  const kept = models.filter(({ score }) => score > bestScore - NEGLIGIBLE_LOG_RATIO).toSorted((a, b) => b.score - a.score);
  const logTotal = logSumExp(kept.map(({ score }) => score));
  return kept.map((model) => ({ model, parts: blamedComponentsOf(model), share: Math.exp(model.score - logTotal) }));
}

export const marginalPosterior = (componentId: string, models: readonly WeightedModel[]): number =>
  models.reduce((sum, { parts, share }) => (parts.has(componentId) ? sum + share : sum), 0);
