import { logPriorOfRates, MAX_CAUSES } from './assumptions.js';
import type { Gains } from './gains.js';
import type { Groups } from './groups.js';
import type { Model, Models } from './models.js';
import { ALL_REQUESTS_SUSPECT_ID, type HypothesisGroup } from './suspects.js';

// Fitting a model is expensive, so a cheap estimate, the gain, selects the suspects that are worth adding.

export interface SearchSpace {
  readonly models: Models;
  readonly suspects: readonly HypothesisGroup[];
  readonly groups: Groups;
  readonly gainsOf: (model: Model) => Gains;
}

interface Proposal {
  readonly suspect: HypothesisGroup;
  /** The estimated increase of the model's score. */
  readonly gain: number;
}

function maxGainWithPrior(gains: Float64Array): number {
  let max = Number.NEGATIVE_INFINITY;
  for (let rate = 0; rate < gains.length; rate += 1) max = Math.max(max, (gains[rate] ?? 0) + (logPriorOfRates[rate] ?? 0));
  return max;
}

const MAX_TRIED = 16;

/** A suspect whose gain cannot reach this is too unlikely to be reported even as an alternative. */
const MIN_USEFUL_GAIN = -2;

/** Returns the top `count` proposals, and any that tie with the last. */
function bestOf(proposals: readonly Proposal[], count: number): readonly Proposal[] {
  const ascendingGains = Float64Array.from(proposals, ({ gain }) => gain).sort();
  const cutoff = ascendingGains.at(-count) ?? Number.NEGATIVE_INFINITY;
  return proposals.filter(({ gain }) => gain >= cutoff).toSorted((a, b) => b.gain - a.gain);
}

function createProposer({ suspects, groups, gainsOf }: SearchSpace): (model: Model) => readonly Proposal[] {
  const cache = new Map<Model, readonly Proposal[]>();
  const buffer = new Float64Array(logPriorOfRates.length);
  const propose = (model: Model): readonly Proposal[] => {
    const gains = gainsOf(model);
    const proposals: Proposal[] = [];
    for (const suspect of suspects) {
      const maxPossibleGain = suspect.failures * gains.perFailure + suspect.logPrior;
      if (maxPossibleGain < MIN_USEFUL_GAIN || model.suspects.includes(suspect)) continue;
      proposals.push({ suspect, gain: maxGainWithPrior(gains.of(suspect.members, buffer)) + suspect.logPrior });
    }
    proposals.push(...groups.propose(gains).filter(({ suspect }) => !model.suspects.includes(suspect)));
    return bestOf(proposals, MAX_TRIED + 1);
  };
  return (model) => {
    const proposals = cache.get(model) ?? propose(model);
    cache.set(model, proposals);
    return proposals;
  };
}

/** This many proposals are always fitted, because the gains are only rough estimates when there are many requests. */
const MIN_TRIED = 4;

/** Limits how many proposals are fitted. At most `limit` are fitted, and their gain may be at most `maxGap` below the best gain. */
interface Budget {
  readonly limit: number;
  readonly maxGap: number;
}

const BUDGETS = {
  firstCause: { limit: MAX_TRIED, maxGap: 25 },
  furtherCause: { limit: 8, maxGap: 25 },
  replaceOne: { limit: 12, maxGap: 12 },
  replaceTwo: { limit: 6, maxGap: 25 },
  addOne: { limit: 5, maxGap: 25 },
} as const satisfies Record<string, Budget>;

const promisingSuspects = (proposals: readonly Proposal[], { limit, maxGap }: Budget): readonly HypothesisGroup[] =>
  proposals
    .slice(0, limit)
    .filter(({ gain }, rank) => rank < MIN_TRIED || gain >= (proposals[0]?.gain ?? 0) - maxGap)
    .map(({ suspect }) => suspect);

const bestModel = (models: readonly Model[]): Model | undefined =>
  models.reduce<Model | undefined>((leader, model) => (leader === undefined || model.score > leader.score ? model : leader), undefined);

const isEverything = ({ id }: HypothesisGroup): boolean => id === ALL_REQUESTS_SUSPECT_ID;

/** Fits the promising models that have one more suspect. */
type ExtendModel = (model: Model, budget: Budget) => readonly Model[];

const BEAM_WIDTH = 5;

/** The beam search stops when one more cause lowers the best score by more than this. */
const MAX_SCORE_DROP = 3;

/** Runs a beam search that adds one cause at a time to the best models so far. */
function beamSearch(empty: Model, extensionsOf: ExtendModel): Model {
  let beam: readonly Model[] = [empty];
  let best = empty;
  for (let size = 1; size <= MAX_CAUSES; size += 1) {
    const budget = size === 1 ? BUDGETS.firstCause : BUDGETS.furtherCause;
    const next = beam.flatMap((model) => extensionsOf(model, budget));
    beam = [...new Set(next)].toSorted((a, b) => b.score - a.score).slice(0, BEAM_WIDTH);
    const [top] = beam;
    if (top === undefined || (size > 1 && top.score < best.score - MAX_SCORE_DROP)) break;
    if (top.score > best.score) best = top;
  }
  return best;
}

/** Returns the models one step away: a cause is removed, one is replaced, two are replaced by one, or one is added. */
function neighboursOf(model: Model, { models }: SearchSpace, extensionsOf: ExtendModel): readonly Model[] {
  const { suspects } = model;
  const withExtensions = (base: Model, budget: Budget): readonly Model[] => [base, ...extensionsOf(base, budget)];
  const without = (...removed: readonly HypothesisGroup[]): Model => models.of(suspects.filter((suspect) => !removed.includes(suspect)));
  const oneRemoved = suspects.flatMap((suspect) => withExtensions(without(suspect), BUDGETS.replaceOne));
  const twoRemoved = suspects.flatMap((suspect, index) =>
    suspects.slice(0, index).flatMap((other) => withExtensions(without(suspect, other), BUDGETS.replaceTwo)),
  );
  const oneAdded = suspects.length < MAX_CAUSES ? extensionsOf(model, BUDGETS.addOne) : [];
  return [...oneRemoved, ...twoRemoved, ...oneAdded];
}

const MAX_STEPS = 8;

function hillClimb(start: Model, neighbours: (model: Model) => readonly Model[]): Model {
  let best = start;
  for (let step = 0; step < MAX_STEPS; step += 1) {
    const next = bestModel(neighbours(best));
    if (next === undefined || next.score <= best.score) break;
    best = next;
  }
  return best;
}

/**
 * Finds the model that best explains the failure counts, by beam search and then hill climbing. Every fitted model stays in `models`.
 * The suspect "all requests fail sometimes" resembles a mix of several causes and would mislead the beam search. The beam search therefore
 * excludes that suspect, and a second hill climb starts from it.
 */
export function searchBestModel(space: SearchSpace): Model {
  const { models, suspects } = space;
  const proposalsFor = createProposer(space);
  const extendWith =
    (isAllowed: (suspect: HypothesisGroup) => boolean): ExtendModel =>
    (model, budget) => {
      const allowedProposals = proposalsFor(model).filter(({ suspect }) => isAllowed(suspect));
      return promisingSuspects(allowedProposals, budget).map((suspect) => models.extended(model, suspect));
    };
  const componentExtensions = extendWith((suspect) => !isEverything(suspect));
  const allExtensions = extendWith(() => true);
  const beamResult = beamSearch(models.of([]), componentExtensions);
  const starts = [beamResult, ...suspects.filter(isEverything).map((suspect) => models.of([suspect]))];
  const localMaxima = starts.map((start) => hillClimb(start, (model) => neighboursOf(model, space, allExtensions)));
  return localMaxima.reduce((leader, model) => (model.score > leader.score ? model : leader));
}
