import { FAILURE_RATES, NOISE_RATES } from './assumptions.js';
import type { ExposedStrata, ShareTable } from './members.js';
import type { Model, Models } from './models.js';
import type { Partition } from './patterns.js';
import type { Strata } from './strata.js';

/** Estimates the gain in log-likelihood from adding one more cause to a model, without refitting the model. */
export interface Gains {
  /** Returns the gain at each failure rate for a cause that covers these strata. Reuses the buffer `gains` if it is given. */
  of(members: ExposedStrata, gains?: Float64Array): Float64Array;
  /** The upper bound of the gain from one failure. */
  readonly perFailure: number;
}

/** Returns the log-likelihood of the exposed requests that passed, at each failure rate of the cause. Other causes do not affect this term. */
function logLikelihoodOfPasses<F extends string>(
  { strata, shares }: ExposedStrata,
  { passed }: Strata<F>,
  { values }: ShareTable,
): Float64Array {
  const passesByShareIndex = new Float64Array(values.length);
  for (let index = 0; index < strata.length; index += 1) {
    const shareIndex = shares[index] ?? 0;
    const stratum = strata[index] ?? 0;
    passesByShareIndex[shareIndex] = (passesByShareIndex[shareIndex] ?? 0) + (passed[stratum] ?? 0);
  }
  const logLikelihoods = new Float64Array(FAILURE_RATES.length);
  passesByShareIndex.forEach((passCount, shareIndex) => {
    if (passCount === 0) return;
    const share = values[shareIndex] ?? 0;
    FAILURE_RATES.forEach((rate, rateIndex) => {
      logLikelihoods[rateIndex] = (logLikelihoods[rateIndex] ?? 0) + passCount * Math.log(1 - rate * share);
    });
  });
  return logLikelihoods;
}

/** Bounds for the noise, the rate of failures without a cause. Without the lower bound, a single random failure would rule out every model. */
const MIN_NOISE = 0.003;
const MAX_NOISE = 0.02;

const noiseOf = ({ noise }: Model): number => Math.min(Math.max(NOISE_RATES[noise] ?? 0, MIN_NOISE), MAX_NOISE);

/** Returns the probability that a request passes under the model, for each pattern. */
function passChances(model: Model, { patterns }: Partition): Float64Array {
  return Float64Array.from({ length: patterns.count }, (_, pattern) => {
    let passChance = 1 - noiseOf(model);
    model.rates.forEach((rateIndex, suspect) => {
      const share = patterns.shares[pattern * patterns.suspects + suspect] ?? 0;
      passChance *= 1 - (FAILURE_RATES[rateIndex] ?? 0) * share;
    });
    return passChance;
  });
}

export function gainsFor<F extends string>(models: Models, strata: Strata<F>, shares: ShareTable) {
  const cache = new Map<ExposedStrata, Float64Array>();
  const cachedPassTerm = (members: ExposedStrata): Float64Array => {
    const logs = cache.get(members) ?? logLikelihoodOfPasses(members, strata, shares);
    cache.set(members, logs);
    return logs;
  };
  return (model: Model): Gains => {
    const partition = models.partitionOf(model);
    const chances = passChances(model, partition);
    // The share table may grow later, when groups of nodes are formed. Gains are never computed for such a group, so this count is enough.
    const shareCount = shares.values.length;
    // There is one row for each combination of pattern and share. It holds the gain from one failure at each rate.
    const rows: Float64Array[] = [];
    const rowAt = (rowIndex: number): Float64Array => {
      const cached = rows[rowIndex];
      if (cached !== undefined) return cached;
      const passChance = chances[Math.floor(rowIndex / shareCount)] ?? 0;
      const share = shares.values[rowIndex % shareCount] ?? 0;
      // The log of the ratio between the probabilities of a failure with and without the new cause.
      const row = Float64Array.from(FAILURE_RATES, (rate) => Math.log((1 - passChance * (1 - rate * share)) / (1 - passChance)));
      rows[rowIndex] = row;
      return row;
    };
    // The strata of a cause fall into few rows, so their failures are summed by row first.
    const failuresByRow = new Float64Array(chances.length * shareCount);
    const usedRows = new Int32Array(failuresByRow.length);
    const estimateGains: Gains['of'] = (members, gains = new Float64Array(FAILURE_RATES.length)) => {
      let usedRowCount = 0;
      for (let index = 0; index < members.failingStrata; index += 1) {
        const stratum = members.strata[index] ?? 0;
        const pattern = partition.patternByStratum[stratum] ?? 0;
        const rowIndex = pattern * shareCount + (members.shares[index] ?? 0);
        const sum = failuresByRow[rowIndex] ?? 0;
        if (sum === 0) {
          usedRows[usedRowCount] = rowIndex;
          usedRowCount += 1;
        }
        failuresByRow[rowIndex] = sum + (strata.failed[stratum] ?? 0);
      }
      gains.set(cachedPassTerm(members));
      for (let index = 0; index < usedRowCount; index += 1) {
        const rowIndex = usedRows[index] ?? 0;
        const row = rowAt(rowIndex);
        const failed = failuresByRow[rowIndex] ?? 0;
        // The buffer is cleared for the next call.
        failuresByRow[rowIndex] = 0;
        for (let rate = 0; rate < gains.length; rate += 1) gains[rate] = (gains[rate] ?? 0) + failed * (row[rate] ?? 0);
      }
      return gains;
    };
    return { of: estimateGains, perFailure: -Math.log(noiseOf(model)) };
  };
}
