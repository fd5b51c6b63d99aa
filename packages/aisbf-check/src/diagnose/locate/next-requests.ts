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
  readonly rate: number;
}

/** One explanation of the failures. `share` is its posterior probability. */
interface Forecast<F extends string> {
  readonly share: number;
  readonly noise: number;
  readonly causes: readonly AssumedCause<F>[];
}

/** These limits drop only explanations that are too unlikely to change the choice. */
const MAX_MODELS = 24;
const MAX_ALTERNATIVES = 4;
const MAX_FORECASTS = 48;

const byFactor = <F extends string>(levels: readonly Level<F>[]): readonly (readonly Level<F>[])[] =>
  [...new Set(levels.map(({ factor }) => factor))].map((factor) => levels.filter((one) => one.factor === factor));

/** Expands a model into one forecast for each combination of aliased causes, because a new request may distinguish them. */
function forecastsOf<F extends string>({ model, share }: WeightedModel, levels: readonly Level<F>[]): readonly Forecast<F>[] {
  const noise = NOISE_RATES[model.noise] ?? 0;
  return model.suspects.reduce<readonly Forecast<F>[]>(
    (forecasts, { alternatives }, suspectIndex) => {
      const aliasedCauses = alternatives.slice(0, MAX_ALTERNATIVES).map((places) => ({
        levels: byFactor(places.flatMap((place) => levels[place] ?? [])),
        rate: FAILURE_RATES[model.rates[suspectIndex] ?? 0] ?? 0,
      }));
      return forecasts.flatMap((one) =>
        aliasedCauses.map((cause) => ({ ...one, share: one.share / aliasedCauses.length, causes: [...one.causes, cause] })),
      );
    },
    [{ share, noise, causes: [] }],
  );
}

/** Returns the probability that a request is exposed to a cause. */
function exposureProbability<F extends string>(
  { met, unknown = [] }: Candidate<F>,
  { levels }: AssumedCause<F>,
  sizes: ReadonlyMap<F, number>,
): number {
  return levels.reduce((product, factorLevels) => {
    const [first] = factorLevels;
    if (first === undefined || product === 0) return product;
    if (unknown.includes(first.factor))
      return product * Math.min(1, factorLevels.length / (sizes.get(first.factor) ?? factorLevels.length));
    const shares = met.filter((one) => factorLevels.some(({ factor, level }) => one.factor === factor && one.level === level));
    const exposure = shares.reduce((sum, { share = 1 }) => sum + share, 0);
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
  if (strata.failing === 0) return [];
  const forecasts = computePosterior(investigate(strata, options).models.all())
    .slice(0, MAX_MODELS)
    .flatMap((weighed) => forecastsOf(weighed, strata.levels))
    .toSorted((a, b) => b.share - a.share)
    .slice(0, MAX_FORECASTS);
  const totalShare = forecasts.reduce((sum, { share }) => sum + share, 0);
  const sizes = new Map(byFactor(strata.levels).flatMap((own) => own.slice(0, 1).map(({ factor }) => [factor, own.length])));
  const gainOf = (candidate: Candidate<F>): number => {
    let [failureProbability, conditionalEntropy] = [0, 0];
    for (const { share, noise, causes } of forecasts) {
      const passes = causes.reduce(
        (product, cause) => product * (1 - cause.rate * exposureProbability(candidate, cause, sizes)),
        1 - noise,
      );
      failureProbability += (share / totalShare) * (1 - passes);
      conditionalEntropy += (share / totalShare) * entropyOf(1 - passes);
    }
    return entropyOf(failureProbability) - conditionalEntropy;
  };
  return candidates
    .map((candidate, place) => ({ place, gain: gainOf(candidate) }))
    .filter(({ gain }) => gain >= MIN_INFORMATION_GAIN_NATS)
    .toSorted((a, b) => b.gain - a.gain)
    .map(({ place }) => place);
}
