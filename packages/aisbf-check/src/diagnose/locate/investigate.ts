import { type Gains, gainsFor } from './gains.js';
import { type Groups, groupsOf } from './groups.js';
import { hypothesesOf } from './hypotheses.js';
import { shareTable } from './members.js';
import { type Model, type Models, modelsOf } from './models.js';
import { priorsOf } from './priors.js';
import { search } from './search.js';
import type { Strata } from './strata.js';
import { suspectsOf } from './suspects.js';

export interface LocateOptions<F extends string> {
  /** All factors. Their order breaks ties between equally likely causes. */
  readonly factors: readonly F[];
  /** The factor whose levels may fail in groups, such as some of many nodes. */
  readonly grouped?: F;
  /** The factor that describes where a cause is visible and is no cause itself, such as the check. */
  readonly scope?: F;
  /** The total number of levels of a factor, if the observations cover only some of them. */
  readonly choices?: Readonly<Partial<Record<F, number>>>;
}

/** All models (sets of suspected causes) that were fitted, and the best of them. */
export interface Investigation {
  readonly models: Models;
  readonly groups: Groups;
  readonly gainsOf: (model: Model) => Gains;
  readonly best: Model;
}

/** Builds the candidate causes and their priors, and searches for the set of causes that best explains the failure counts. */
export function investigate<F extends string>(strata: Strata<F>, options: LocateOptions<F>): Investigation {
  const shares = shareTable();
  const hypotheses = hypothesesOf(strata, shares);
  const priors = priorsOf(strata, options.choices);
  const suspects = suspectsOf(hypotheses, strata, shares, priors, options);
  const groups = groupsOf(options.grouped, hypotheses, strata, shares, priors.logOfGroups);
  const models = modelsOf(strata, shares);
  const gainsOf = gainsFor(models, strata, shares);
  return { models, groups, gainsOf, best: search({ models, suspects, groups, gainsOf }) };
}
