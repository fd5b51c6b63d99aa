import { FAILURE_RATES, logPriorOfNoises, logPriorOfRates, NOISE_RATES } from './assumptions.js';
import { logSumExp } from './log-sum.js';
import type { Patterns } from './patterns.js';

/** The result of fitting a failure rate to each suspect, and a background noise rate, to the observed counts. */
export interface Fit {
  /** The index in {@link FAILURE_RATES} of each suspect's most probable rate. */
  readonly rates: readonly number[];
  /** The index in {@link NOISE_RATES} of the most probable noise rate. */
  readonly noise: number;
  /** The log marginal likelihood: rates and noise are integrated out. */
  readonly logEvidence: number;
}

/** The parameter grid has one axis for each suspect, numbered from 0, and this one for the noise. */
const NOISE_AXIS = -1;

/** A point of the grid. Its numbers are indexes in FAILURE_RATES and NOISE_RATES. */
interface Point {
  readonly rates: number[];
  noise: number;
}

/**
 * Returns the log-likelihood at each value of one axis, with the other parameters fixed at the given point. A request passes only if neither
 * noise nor any suspect fails it: the noisy-OR model of Pearl (1988), Probabilistic Reasoning in Intelligent Systems, 4.3.2.
 */
function logLikelihoodsAlong(axis: number, { rates, noise }: Point, patterns: Patterns): Float64Array {
  const { count, suspects, shares, failed, passed } = patterns;
  const grid = axis === NOISE_AXIS ? NOISE_RATES : FAILURE_RATES;
  const logs = new Float64Array(grid.length);
  for (let pattern = 0; pattern < count; pattern += 1) {
    // The probability that a request passes everything except the parameter of this axis.
    let otherPassChance = axis === NOISE_AXIS ? 1 : 1 - (NOISE_RATES[noise] ?? 0);
    for (let suspect = 0; suspect < suspects; suspect += 1) {
      if (suspect === axis) continue;
      const failureRate = FAILURE_RATES[rates[suspect] ?? 0] ?? 0;
      const exposure = shares[pattern * suspects + suspect] ?? 0;
      otherPassChance *= 1 - failureRate * exposure;
    }
    const axisExposure = axis === NOISE_AXIS ? 1 : (shares[pattern * suspects + axis] ?? 0);
    const failures = failed[pattern] ?? 0;
    const successes = passed[pattern] ?? 0;
    // Requests that were not exposed add the same term at every value of the axis.
    if (axisExposure === 0) {
      const constantTerm = (failures > 0 ? failures * Math.log(1 - otherPassChance) : 0) + successes * Math.log(otherPassChance);
      for (let index = 0; index < grid.length; index += 1) logs[index] = (logs[index] ?? 0) + constantTerm;
      continue;
    }
    for (let index = 0; index < grid.length; index += 1) {
      const passChance = otherPassChance * (1 - (grid[index] ?? 0) * axisExposure);
      logs[index] = (logs[index] ?? 0) + (failures > 0 ? failures * Math.log(1 - passChance) : 0) + successes * Math.log(passChance);
    }
  }
  return logs;
}

const priorOf = (axis: number): Float64Array => (axis === NOISE_AXIS ? logPriorOfNoises : logPriorOfRates);

/** Adds the log prior of the axis to the log-likelihoods, in place. */
function withPrior(logs: Float64Array, axis: number): Float64Array {
  const prior = priorOf(axis);
  for (let index = 0; index < logs.length; index += 1) logs[index] = (logs[index] ?? 0) + (prior[index] ?? 0);
  return logs;
}

function argMax(values: Float64Array): number {
  let best = 0;
  for (let index = 1; index < values.length; index += 1) if ((values[index] ?? 0) > (values[best] ?? 0)) best = index;
  return best;
}

const MAX_ROUNDS = 15;
const INITIAL_NOISE_INDEX = 2;

/**
 * Maximizes the posterior by coordinate ascent. Every suspect begins at the rate index `start`. Returns the peak that was reached, and its
 * log posterior as `height`.
 */
function coordinateAscent(start: number, patterns: Patterns): { readonly point: Point; readonly height: number } {
  const point: Point = { rates: Array.from({ length: patterns.suspects }, () => start), noise: INITIAL_NOISE_INDEX };
  let height = Number.NEGATIVE_INFINITY;
  for (let round = 0; round < MAX_ROUNDS; round += 1) {
    let hasMoved = false;
    for (let suspect = 0; suspect < patterns.suspects; suspect += 1) {
      const rate = argMax(withPrior(logLikelihoodsAlong(suspect, point, patterns), suspect));
      hasMoved ||= rate !== point.rates[suspect];
      point.rates[suspect] = rate;
    }
    const logs = withPrior(logLikelihoodsAlong(NOISE_AXIS, point, patterns), NOISE_AXIS);
    const noise = argMax(logs);
    hasMoved ||= noise !== point.noise;
    point.noise = noise;
    height = logs[noise] ?? height;
    if (!hasMoved) break;
  }
  // So far the height includes only the prior of the noise.
  const heightWithRatePriors = point.rates.reduce((sum, rate) => sum + (logPriorOfRates[rate] ?? 0), height);
  return { point, height: heightWithRatePriors };
}

/** Fits the failure rates and the noise on a grid. With several suspects the likelihood can have several local maxima, so 2 starts are tried. */
export function fitRates(patterns: Patterns): Fit {
  const middle = Math.floor(FAILURE_RATES.length / 2);
  const starts = patterns.suspects > 1 ? [FAILURE_RATES.length - 1, middle] : [middle];
  const maxima = starts.map((start) => coordinateAscent(start, patterns));
  const { point } = maxima.reduce((highest, maximum) => (maximum.height > highest.height ? maximum : highest));
  // The evidence is an integral over the grid. It is approximated as the height of the peak times its width along each axis.
  const logPeak = logLikelihoodsAlong(NOISE_AXIS, point, patterns)[point.noise] ?? 0;
  const axes = [NOISE_AXIS, ...point.rates.keys()];
  const logWidths = axes.map((axis) => {
    const logPosteriors = withPrior(logLikelihoodsAlong(axis, point, patterns), axis);
    return logSumExp(logPosteriors) - logPeak;
  });
  return { ...point, logEvidence: logWidths.reduce((sum, logWidth) => sum + logWidth, logPeak) };
}
