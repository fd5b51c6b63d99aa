import { FAILURE_RATES, NOISE_RATES } from './assumptions.js';
import type { Members, ShareTable } from './members.js';
import type { Model, Models } from './models.js';
import type { Partition } from './patterns.js';
import type { Strata } from './strata.js';

/** Estimates the gain in log-likelihood from adding one more cause to a model, without refitting the model. */
export interface Gains {
  /** Returns the gain at each failure rate for a cause that covers these strata. Reuses the buffer `gains` if it is given. */
  of(members: Members, gains?: Float64Array): Float64Array;
  /** The upper bound of the gain from one failure. */
  readonly perFailure: number;
}

/** Returns the log-likelihood of a cause's passed requests at each failure rate. It does not depend on the other causes. */
function logLikelihoodOfPasses<F extends string>({ strata, shares }: Members, { passed }: Strata<F>, { values }: ShareTable): Float64Array {
  const byShare = new Float64Array(values.length);
  for (let at = 0; at < strata.length; at += 1) {
    const share = shares[at] ?? 0;
    byShare[share] = (byShare[share] ?? 0) + (passed[strata[at] ?? 0] ?? 0);
  }
  const logLikelihoods = new Float64Array(FAILURE_RATES.length);
  byShare.forEach((count, share) => {
    if (count === 0) return;
    FAILURE_RATES.forEach((rate, at) => {
      logLikelihoods[at] = (logLikelihoods[at] ?? 0) + count * Math.log(1 - rate * (values[share] ?? 0));
    });
  });
  return logLikelihoods;
}

/** The noise has a lower bound, because otherwise one random failure would rule out every model. */
const [MIN_NOISE, MAX_NOISE] = [0.003, 0.02];

const noiseOf = ({ noise }: Model): number => Math.min(Math.max(NOISE_RATES[noise] ?? 0, MIN_NOISE), MAX_NOISE);

/** Returns the probability that a request passes under the model, for each exposure pattern. */
const passChances = (model: Model, { patterns: { count, suspects, shares } }: Partition): Float64Array =>
  Float64Array.from({ length: count }, (_, pattern) =>
    model.rates.reduce(
      (chance, rate, suspect) => chance * (1 - (FAILURE_RATES[rate] ?? 0) * (shares[pattern * suspects + suspect] ?? 0)),
      1 - noiseOf(model),
    ),
  );

/** Returns a function that creates the {@link Gains} estimator for any model of one run. */
export function gainsFor<F extends string>(models: Models, strata: Strata<F>, shares: ShareTable) {
  const cache = new Map<Members, Float64Array>();
  const cachedPassTerm = (members: Members): Float64Array => {
    const logs = cache.get(members) ?? logLikelihoodOfPasses(members, strata, shares);
    cache.set(members, logs);
    return logs;
  };
  return (model: Model): Gains => {
    const partition = models.partitionOf(model);
    const chances = passChances(model, partition);
    // Node groups add to the share table later. That is safe, because gains are never computed for a whole group.
    const width = shares.values.length;
    // There is one row for each combination of pattern and share. It holds the gain from one failure at each rate.
    const rows: Float64Array[] = [];
    const rowAt = (rowIndex: number): Float64Array => {
      const cached = rows[rowIndex];
      if (cached !== undefined) return cached;
      const chance = chances[Math.floor(rowIndex / width)] ?? 0;
      const share = shares.values[rowIndex % width] ?? 0;
      const row = Float64Array.from(FAILURE_RATES, (rate) => Math.log((1 - chance * (1 - rate * share)) / (1 - chance)));
      rows[rowIndex] = row;
      return row;
    };
    // The strata of a cause fall into few rows, so their failures are summed by row first.
    const sums = new Float64Array(chances.length * width);
    const touched = new Int32Array(sums.length);
    const of: Gains['of'] = (members, gains = new Float64Array(FAILURE_RATES.length)) => {
      let count = 0;
      for (let at = 0; at < members.failing; at += 1) {
        const stratum = members.strata[at] ?? 0;
        const rowIndex = (partition.of[stratum] ?? 0) * width + (members.shares[at] ?? 0);
        const sum = sums[rowIndex] ?? 0;
        if (sum === 0) {
          touched[count] = rowIndex;
          count += 1;
        }
        sums[rowIndex] = sum + (strata.failed[stratum] ?? 0);
      }
      gains.set(cachedPassTerm(members));
      for (let at = 0; at < count; at += 1) {
        const rowIndex = touched[at] ?? 0;
        const row = rowAt(rowIndex);
        const failed = sums[rowIndex] ?? 0;
        sums[rowIndex] = 0;
        for (let rate = 0; rate < gains.length; rate += 1) gains[rate] = (gains[rate] ?? 0) + failed * (row[rate] ?? 0);
      }
      return gains;
    };
    return { of, perFailure: -Math.log(noiseOf(model)) };
  };
}
