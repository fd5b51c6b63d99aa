import { logSumExp } from './log-sum.js';
import type { Model } from './models.js';

const partsOf = ({ suspects }: Model): ReadonlySet<string> => new Set(suspects.flatMap(({ parts }) => parts));

/** A model (a set of suspected causes) with its posterior probability, `share`. */
export interface WeightedModel {
  readonly model: Model;
  /** The components that its suspects name. */
  readonly parts: ReadonlySet<string>;
  readonly share: number;
}

/** A model whose log score is this far below the best (about 1 in a million) changes no result. */
const NEGLIGIBLE_LOG_RATIO = 14;

/** Normalizes the scores of the models to posterior probabilities, and returns the most probable first. */
export function computePosterior(models: readonly Model[]): readonly WeightedModel[] {
  const top = models.reduce((most, { score }) => Math.max(most, score), Number.NEGATIVE_INFINITY);
  const kept = models.filter(({ score }) => score > top - NEGLIGIBLE_LOG_RATIO).toSorted((a, b) => b.score - a.score);
  const logTotal = logSumExp(kept.map(({ score }) => score));
  return kept.map((model) => ({ model, parts: partsOf(model), share: Math.exp(model.score - logTotal) }));
}

/** Returns the total posterior probability of the models that name a component. */
export const marginalPosterior = (part: string, weighed: readonly WeightedModel[]): number =>
  weighed.reduce((sum, { parts, share }) => (parts.has(part) ? sum + share : sum), 0);
