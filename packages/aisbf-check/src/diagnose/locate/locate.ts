import { assessSuspect } from './assess-suspect.js';
import { investigate, type LocateOptions } from './investigate.js';
import { likeliestCauseByStratum } from './likeliest-cause.js';
import type { Level, Observation } from './observation.js';
import { computePosterior } from './posterior.js';
import { stratify } from './strata.js';

/** A cause affects the requests that match it in every factor. For example, [node a, node b, route x] is route x on node a or b. [] is all requests. */
export type LocatedCause<F extends string> = readonly Level<F>[];

export interface Located<F extends string> {
  /**
   * - `attributed`: no other cause explains the counts nearly as well
   * - `aliased`: no observation distinguishes this cause from its rivals
   * - `ambiguous`: this cause is the most likely, but the rivals are possible
   * - `everything`: all requests fail at the given rate
   * - `unattributed`: no cause explains the failures better than random noise
   */
  readonly kind: 'attributed' | 'aliased' | 'ambiguous' | 'everything' | 'unattributed';
  readonly cause: LocatedCause<F>;
  /** The levels whose membership in a failing group is uncertain. */
  readonly doubtful: readonly Level<F>[];
  /** The fraction of the exposed requests that the cause fails. */
  readonly rate: number;
  readonly rivals: readonly LocatedCause<F>[];
  /** The posterior probability of this cause. */
  readonly share: number;
  /** The indexes of the observations whose failures it explains. */
  readonly failures: readonly number[];
}

/** A level is not reported as doubtful if the probability of error is at most this. */
const NEGLIGIBLE_DOUBT = 0.002;

function attributeToNoise<F extends string>(observations: readonly Observation<F>[], posterior: number): Located<F> {
  const failures = [...observations.keys()].filter((index) => (observations[index]?.failed ?? 0) > 0);
  const failed = observations.reduce((sum, observation) => sum + observation.failed, 0);
  const total = observations.reduce((sum, { of }) => sum + of, 0);
  return { kind: 'unattributed', cause: [], doubtful: [], rate: failed / total, rivals: [], share: posterior, failures };
}

function kindOf(isSure: boolean, causeLevels: readonly number[], aliasCount: number): Located<string>['kind'] {
  if (!isSure) return 'ambiguous';
  if (causeLevels.length === 0) return 'everything';
  return aliasCount > 0 ? 'aliased' : 'attributed';
}

/**
 * Finds the smallest set of causes (such as a node, or a route with an identity) that explains which requests failed. It uses Bayesian model
 * selection with a penalty for each cause, and handles simultaneous causes, partial failures and uncertain exposure. It is deterministic.
 */
export function locate<F extends string>(observations: readonly Observation<F>[], options: LocateOptions<F>): readonly Located<F>[] {
  const strata = stratify(observations);
  if (strata.failingStrata === 0) return [];
  const { models, groups, gainsOf, best } = investigate(strata, options);
  const weightedModels = computePosterior(models.all());
  if (best.suspects.length === 0) return [attributeToNoise(observations, weightedModels[0]?.share ?? 1)];
  const rankOf = ({ factor }: Level<F>): number => options.factors.indexOf(factor);
  const levelsAt = (levels: readonly number[]): LocatedCause<F> =>
    levels.flatMap((level) => strata.levels[level] ?? []).toSorted((a, b) => rankOf(a) - rankOf(b));
  const causeOfStratum = likeliestCauseByStratum(best, models.partitionOf(best));
  const causeByObservation = strata.stratumByObservation.map((stratum) => (stratum === undefined ? undefined : causeOfStratum(stratum)));
  return best.suspects.map((suspect, suspectIndex): Located<F> => {
    const modelWithoutSuspect = models.of(best.suspects.filter((other) => other !== suspect));
    // `parts` has an entry for each member of a group, such as 3 nodes that fail together.
    const isGroup = suspect.parts.length !== 1;
    const memberships = isGroup ? groups.membershipsOf(suspect, best.rates[suspectIndex] ?? 0, gainsOf(modelWithoutSuspect)) : [];
    // The probability that a group has exactly the right members.
    const certainty = memberships.reduce((product, { doubt }) => product * (1 - doubt), 1);
    const { isSure, rate, share, rivals } = assessSuspect(suspect, best, weightedModels, certainty);
    const [cause = [], ...aliases] = suspect.alternatives;
    return {
      kind: kindOf(isSure, cause, aliases.length),
      cause: levelsAt(cause),
      doubtful: isSure ? [] : levelsAt(memberships.filter(({ doubt }) => doubt > NEGLIGIBLE_DOUBT).map(({ level }) => level)),
      rate,
      rivals: [...aliases, ...rivals.flatMap(({ alternatives }) => alternatives)].map(levelsAt),
      share,
      failures: [...causeByObservation.keys()].filter((index) => causeByObservation[index] === suspect),
    };
  });
}
