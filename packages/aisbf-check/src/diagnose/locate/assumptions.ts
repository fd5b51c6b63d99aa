/**
 * The grid of failure rates that a cause may have: the fraction of the requests exposed to it that fail. The prior weights below assume
 * that about a third of all causes fail nearly every request.
 */
export const FAILURE_RATES = [0.05, 0.1, 0.15, 0.2, 0.26, 0.33, 0.42, 0.5, 0.6, 0.7, 0.8, 0.9, 0.97, 0.998, 0.99999] as const;
const rateWeights = [1, 1, 1.5, 1.5, 1.5, 1.5, 1.5, 2, 1.5, 1.5, 1.5, 2, 4, 5, 8];

/** The grid of background noise rates: the fraction of requests that fail without any cause. The prior favours rates near 0. */
export const NOISE_RATES = [0.0005, 0.003, 0.01, 0.02, 0.035, 0.05, 0.07, 0.1] as const;
const noiseWeights = [8, 4, 3, 3, 2, 2, 0.7, 0.3];

const toLogProbabilities = (weights: readonly number[]): Float64Array => {
  const total = weights.reduce((sum, weight) => sum + weight, 0);
  return Float64Array.from(weights, (weight) => Math.log(weight / total));
};

export const logPriorOfRates = toLogProbabilities(rateWeights);
export const logPriorOfNoises = toLogProbabilities(noiseWeights);

/**
 * The relative prior weight of each kind of cause: a single component such as one node (`level`), a combination such as one node with one
 * route (`pair`), several nodes that fail together (`group`), and a cause that affects all requests (`everything`).
 */
export const CAUSE_KIND_WEIGHTS = { level: 1, pair: 0.15, group: 1, everything: 0.4 } as const;

/** The log prior penalty for each cause after the first. */
export const LOG_ANOTHER_CAUSE = Math.log(0.5);

/** The search stops at this many simultaneous causes, because a run has too few requests to distinguish more. */
export const MAX_CAUSES = 4;
