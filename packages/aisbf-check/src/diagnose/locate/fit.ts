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

/** A point of the grid. */
interface Point {
  readonly rates: number[];
  noise: number;
}

/**
 * Returns the log-likelihood at each value of one axis, with the other parameters fixed at the given point. A request passes only if neither
 * noise nor any suspect fails it: the noisy-OR model of Pearl (1988), Probabilistic Reasoning in Intelligent Systems, 4.3.2.
 */
function logLikelihoodsAlong(axis: number, { rates, noise }: Point, { count, suspects, shares, failed, passed }: Patterns): Float64Array {
  const grid = axis === NOISE_AXIS ? NOISE_RATES : FAILURE_RATES;
  const logs = new Float64Array(grid.length);
  for (let pattern = 0; pattern < count; pattern += 1) {
    let otherPassChance = axis === NOISE_AXIS ? 1 : 1 - (NOISE_RATES[noise] ?? 0);
    for (let suspect = 0; suspect < suspects; suspect += 1) {
      if (suspect !== axis) otherPassChance *= 1 - (FAILURE_RATES[rates[suspect] ?? 0] ?? 0) * (shares[pattern * suspects + suspect] ?? 0);
    }
    const share = axis === NOISE_AXIS ? 1 : (shares[pattern * suspects + axis] ?? 0);
    const [failures, successes] = [failed[pattern] ?? 0, passed[pattern] ?? 0];
    if (share === 0) {
      const constantTerm = (failures > 0 ? failures * Math.log(1 - otherPassChance) : 0) + successes * Math.log(otherPassChance);
      for (let at = 0; at < grid.length; at += 1) logs[at] = (logs[at] ?? 0) + constantTerm;
      continue;
    }
    for (let at = 0; at < grid.length; at += 1) {
      const passChance = otherPassChance * (1 - (grid[at] ?? 0) * share);
      logs[at] = (logs[at] ?? 0) + (failures > 0 ? failures * Math.log(1 - passChance) : 0) + successes * Math.log(passChance);
    }
  }
  return logs;
}

const priorOf = (axis: number): Float64Array => (axis === NOISE_AXIS ? logPriorOfNoises : logPriorOfRates);

function withPrior(logs: Float64Array, axis: number): Float64Array {
  const prior = priorOf(axis);
  for (let at = 0; at < logs.length; at += 1) logs[at] = (logs[at] ?? 0) + (prior[at] ?? 0);
  return logs;
}

function argMax(values: Float64Array): number {
  let best = 0;
  for (let at = 1; at < values.length; at += 1) if ((values[at] ?? 0) > (values[best] ?? 0)) best = at;
  return best;
}

const MAX_ROUNDS = 15;

/** Maximizes the posterior by coordinate ascent. `height` is the log posterior at the result. */
function coordinateAscent(start: number, patterns: Patterns): { readonly point: Point; readonly height: number } {
  const point: Point = { rates: Array.from({ length: patterns.suspects }, () => start), noise: 2 };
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
  return { point, height: point.rates.reduce((sum, rate) => sum + (logPriorOfRates[rate] ?? 0), height) };
}

/** Fits the failure rates and the noise on a grid. With several suspects the likelihood can have several local maxima, so 2 starts are tried. */
export function fitRates(patterns: Patterns): Fit {
  const middle = FAILURE_RATES.length >> 1;
  const starts = patterns.suspects > 1 ? [FAILURE_RATES.length - 1, middle] : [middle];
  const { point } = starts.map((start) => coordinateAscent(start, patterns)).reduce((best, one) => (one.height > best.height ? one : best));
  // The integral is approximated by treating the axes as independent around the maximum.
  const noise = logLikelihoodsAlong(NOISE_AXIS, point, patterns);
  const best = noise[point.noise] ?? 0;
  const axes = [NOISE_AXIS, ...point.rates.keys()];
  const widths = axes.map((axis) => logSumExp(withPrior(logLikelihoodsAlong(axis, point, patterns), axis)) - best);
  return { ...point, logEvidence: widths.reduce((sum, width) => sum + width, best) };
}
