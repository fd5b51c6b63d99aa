import { type Gains, gainsFor } from './gains.js';
import { type Groups, groupsOf } from './groups.js';
import { hypothesesOf } from './hypotheses.js';
import { shareTable } from './members.js';
import { createModelCache, type Model, type Models } from './models.js';
import { priorsOf } from './priors.js';
import { searchBestModel } from './search.js';
import type { Strata } from './strata.js';
import { suspectsOf } from './suspects.js';

export interface LocateOptions<F extends string> {
  /** All factors. Their order breaks ties between equally likely causes. */
  readonly factors: readonly F[];
  /** The factor whose levels may fail in groups, such as some of many nodes. */
  readonly grouped?: F;
  /** The factor that cannot be a cause itself. For example, a fault may show in only one check, but the check does not cause it. */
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

export function investigate<F extends string>(strata: Strata<F>, options: LocateOptions<F>): Investigation {
  const shares = shareTable();
  const hypotheses = hypothesesOf(strata, shares);
  const priors = priorsOf(strata, options.choices);
  const suspects = suspectsOf(hypotheses, strata, shares, priors, options);
  const groups = groupsOf(options.grouped, hypotheses, strata, shares, priors.logOfGroups);
  const models = createModelCache(strata, shares);
  const gainsOf = gainsFor(models, strata, shares);
  return { models, groups, gainsOf, best: searchBestModel({ models, suspects, groups, gainsOf }) };
}
