import { FAILURE_RATES, NOISE_RATES } from './assumptions.js';
import { investigate, type LocateOptions } from './investigate.js';
import type { Level, Observation } from './observation.js';
import { computePosterior, type WeightedModel } from './posterior.js';
import { stratify } from './strata.js';

/** A request that could be sent, described by the factor levels that it would be exposed to. */
export type Candidate<F extends string> = Pick<Observation<F>, 'met' | 'unknown'>;

interface AssumedCause<F extends string> {
  /** The levels, grouped by factor. A request is exposed to the cause if it has one level of each group. */
  readonly levels: readonly (readonly Level<F>[])[];
  /** The fraction of the exposed requests that fail. */
  readonly rate: number;
}

/** One explanation of the failures, from which the outcome of a new request can be predicted. */
interface Forecast<F extends string> {
  /** The posterior probability of this explanation. */
  readonly share: number;
  /** The fraction of requests that fail without a cause. */
  readonly noise: number;
  readonly causes: readonly AssumedCause<F>[];
}

/** These limits drop only explanations that are too unlikely to change the choice. */
const MAX_MODELS = 24;
const MAX_ALTERNATIVES = 4;
const MAX_FORECASTS = 48;

const byFactor = <F extends string>(levels: readonly Level<F>[]): readonly (readonly Level<F>[])[] =>
  [...new Set(levels.map(({ factor }) => factor))].map((factor) => levels.filter((one) => one.factor === factor));

/**
 * Expands a model (a set of suspects) into forecasts. A suspect may stand for several causes (`alternatives`) that no request has distinguished
 * so far. A new request may distinguish them, so each combination of those causes gets its own forecast.
 */
function forecastsOf<F extends string>({ model, share }: WeightedModel, levels: readonly Level<F>[]): readonly Forecast<F>[] {
  const noise = NOISE_RATES[model.noise] ?? 0;
  let forecasts: readonly Forecast<F>[] = [{ share, noise, causes: [] }];
  for (const [suspectIndex, { alternatives }] of model.suspects.entries()) {
    const rate = FAILURE_RATES[model.rates[suspectIndex] ?? 0] ?? 0;
    const possibleCauses = alternatives.slice(0, MAX_ALTERNATIVES).map((levelIndexes) => ({
      levels: byFactor(levelIndexes.flatMap((index) => levels[index] ?? [])),
      rate,
    }));
    forecasts = forecasts.flatMap((forecast) =>
      possibleCauses.map((cause) => ({ ...forecast, share: forecast.share / possibleCauses.length, causes: [...forecast.causes, cause] })),
    );
  }
  return forecasts;
}

function exposureProbability<F extends string>(
  { met, unknown = [] }: Candidate<F>,
  { levels }: AssumedCause<F>,
  levelCountByFactor: ReadonlyMap<F, number>,
): number {
  return levels.reduce((product, factorLevels) => {
    const [first] = factorLevels;
    if (first === undefined || product === 0) return product;
    // If the request's level is unknown, each level of the factor is equally likely.
    if (unknown.includes(first.factor))
      return product * Math.min(1, factorLevels.length / (levelCountByFactor.get(first.factor) ?? factorLevels.length));
    const matchingLevels = met.filter((exposed) =>
      factorLevels.some(({ factor, level }) => exposed.factor === factor && exposed.level === level),
    );
    const exposure = matchingLevels.reduce((sum, { share = 1 }) => sum + share, 0);
    return product * Math.min(1, exposure);
  }, 1);
}

const entropyOf = (chance: number): number =>
  chance <= 0 || chance >= 1 ? 0 : -chance * Math.log(chance) - (1 - chance) * Math.log(1 - chance);

/** A request with a lower expected information gain is not worth sending. */
const MIN_INFORMATION_GAIN_NATS = 1e-6;

/**
 * Ranks candidate requests by how well their outcome would distinguish the competing explanations of the failures. The measure is the
 * expected information gain (Lindley 1956, Annals of Mathematical Statistics 27).
 *
 * @returns indexes in `candidates`, best first, without those that would give no information
 */
export function informativeRequests<F extends string>(
  observations: readonly Observation<F>[],
  candidates: readonly Candidate<F>[],
  options: LocateOptions<F>,
): readonly number[] {
  const strata = stratify(observations);
  if (strata.failingStrata === 0) return [];
  const forecasts = computePosterior(investigate(strata, options).models.all())
    .slice(0, MAX_MODELS)
    .flatMap((weightedModel) => forecastsOf(weightedModel, strata.levels))
    .toSorted((a, b) => b.share - a.share)
    .slice(0, MAX_FORECASTS);
  const totalPosterior = forecasts.reduce((sum, { share }) => sum + share, 0);
  const levelCountByFactor = new Map<F, number>();
  for (const { factor } of strata.levels) levelCountByFactor.set(factor, (levelCountByFactor.get(factor) ?? 0) + 1);
  const gainOf = (candidate: Candidate<F>): number => {
    let failureProbability = 0;
    let conditionalEntropy = 0;
    for (const { share, noise, causes } of forecasts) {
      const passChance = causes.reduce(
        (product, cause) => product * (1 - cause.rate * exposureProbability(candidate, cause, levelCountByFactor)),
        1 - noise,
      );
      failureProbability += (share / totalPosterior) * (1 - passChance);
      conditionalEntropy += (share / totalPosterior) * entropyOf(1 - passChance);
    }
    return entropyOf(failureProbability) - conditionalEntropy;
  };
  return candidates
    .map((candidate, index) => ({ index, gain: gainOf(candidate) }))
    .filter(({ gain }) => gain >= MIN_INFORMATION_GAIN_NATS)
    .toSorted((a, b) => b.gain - a.gain)
    .map(({ index }) => index);
}
