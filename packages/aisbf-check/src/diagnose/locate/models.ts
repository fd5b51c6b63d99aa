import { LOG_ANOTHER_CAUSE } from './assumptions.js';
import { type Fit, fitRates } from './fit.js';
import type { ShareTable } from './members.js';
import { type Partition, type Patterns, partitionWithoutSuspects, partitionWithSuspect, patternsWith } from './patterns.js';
import type { Strata } from './strata.js';
import type { HypothesisGroup } from './suspects.js';

/** A set of suspected causes, with their fitted failure rates, as the explanation of all failures. */
export interface Model extends Fit {
  /** The suspects, in the same order as their failure rates in `Fit.rates`. */
  readonly suspects: readonly HypothesisGroup[];
  /** The log joint probability of the model and the data: log prior plus log evidence. */
  readonly score: number;
}

export interface Models {
  of(suspects: readonly HypothesisGroup[]): Model;
  extended(model: Model, suspect: HypothesisGroup): Model;
  partitionOf(model: Model): Partition;
  all(): readonly Model[];
}

const scoreOf = (suspects: readonly HypothesisGroup[], logEvidence: number): number =>
  suspects.reduce((sum, { logPrior }, index) => sum + logPrior + (index === 0 ? 0 : LOG_ANOTHER_CAUSE), logEvidence);

const modelKey = (suspects: readonly HypothesisGroup[]): string =>
  suspects
    .map(({ id }) => id)
    .toSorted()
    .join('|');

export function createModelCache<F extends string>(strata: Strata<F>, shares: ShareTable): Models {
  const cache = new Map<string, Model>();
  const partitions = new Map<Model, Partition>();
  const fitOnce = (suspects: readonly HypothesisGroup[], patternsOf: () => Patterns): Model => {
    const key = modelKey(suspects);
    const model = cache.get(key);
    if (model !== undefined) return model;
    const fit = fitRates(patternsOf());
    const newModel = { ...fit, suspects, score: scoreOf(suspects, fit.logEvidence) };
    cache.set(key, newModel);
    return newModel;
  };
  // A partition starts with all strata in one pattern, and each suspect splits it further.
  const initialPartition = partitionWithoutSuspects(strata);
  const partitionBy = (suspects: readonly HypothesisGroup[]): Partition =>
    suspects.reduce((partition, suspect) => partitionWithSuspect(partition, suspect, strata, shares), initialPartition);
  const partitionOf = (model: Model): Partition => {
    const partition = partitions.get(model) ?? partitionBy(model.suspects);
    partitions.set(model, partition);
    return partition;
  };
  return {
    of: (suspects) => fitOnce(suspects, () => partitionBy(suspects).patterns),
    extended: (model, suspect) => fitOnce([...model.suspects, suspect], () => patternsWith(partitionOf(model), suspect, strata, shares)),
    partitionOf,
    all: () => [...cache.values()],
  };
}
