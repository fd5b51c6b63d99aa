import { logPriorOfRates, MAX_CAUSES } from './assumptions.js';
import type { Gains } from './gains.js';
import type { Groups } from './groups.js';
import type { Model, Models } from './models.js';
import { EVERYTHING, type HypothesisGroup } from './suspects.js';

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

/** The most extensions of one model that are fitted. */
const MAX_TRIED = 16;

/** A suspect whose gain cannot reach this is not even a rival. */
const MIN_USEFUL_GAIN = -2;

/** Returns the top `count` proposals, and any that tie with the last. */
function bestOf(proposals: readonly Proposal[], count: number): readonly Proposal[] {
  const cutoff =
    Float64Array.from(proposals, ({ gain }) => gain)
      .sort()
      .at(-count) ?? Number.NEGATIVE_INFINITY;
  return proposals.filter(({ gain }) => gain >= cutoff).toSorted((a, b) => b.gain - a.gain);
}

/** Returns a cached function that lists the suspects worth adding to a model, best first. */
function proposer({ suspects, groups, gainsOf }: SearchSpace): (model: Model) => readonly Proposal[] {
  const cache = new Map<Model, readonly Proposal[]>();
  const buffer = new Float64Array(logPriorOfRates.length);
  const propose = (model: Model): readonly Proposal[] => {
    const gains = gainsOf(model);
    const proposals: Proposal[] = [];
    for (const suspect of suspects) {
      if (suspect.failures * gains.perFailure + suspect.logPrior < MIN_USEFUL_GAIN || model.suspects.includes(suspect)) continue;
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

/** Returns the suspects worth fitting: up to `limit`, whose gain is within `maxGap` of the best. */
const promising = (proposals: readonly Proposal[], limit: number, maxGap: number): readonly HypothesisGroup[] =>
  proposals
    .slice(0, limit)
    .filter(({ gain }, at) => at < MIN_TRIED || gain >= (proposals[0]?.gain ?? 0) - maxGap)
    .map(({ suspect }) => suspect);

const bestModel = (models: readonly Model[]): Model | undefined =>
  models.reduce<Model | undefined>((leader, model) => (leader === undefined || model.score > leader.score ? model : leader), undefined);

const isEverything = ({ id }: HypothesisGroup): boolean => id === EVERYTHING;

/** Fits the promising models that have one more suspect. */
type Extensions = (model: Model, limit: number, maxGap: number) => readonly Model[];

const BEAM_WIDTH = 5;

/** Runs a beam search that adds one cause at a time to the best models so far. */
function beamSearch(empty: Model, extensionsOf: Extensions): Model {
  let beam: readonly Model[] = [empty];
  let found = empty;
  for (let size = 1; size <= MAX_CAUSES; size += 1) {
    const next = beam.flatMap((model) => extensionsOf(model, size === 1 ? MAX_TRIED : 8, 25));
    beam = [...new Set(next)].toSorted((a, b) => b.score - a.score).slice(0, BEAM_WIDTH);
    const [top] = beam;
    if (top === undefined || (size > 1 && top.score < found.score - 3)) break;
    if (top.score > found.score) found = top;
  }
  return found;
}

/** Returns the models one step away: a cause is removed, one is replaced, two are replaced by one, or one is added. */
function neighboursOf(model: Model, { models }: SearchSpace, extensionsOf: Extensions): readonly Model[] {
  const { suspects } = model;
  const around = (base: Model, limit: number, maxGap: number): readonly Model[] => [base, ...extensionsOf(base, limit, maxGap)];
  const without = (...removed: readonly HypothesisGroup[]): Model => models.of(suspects.filter((suspect) => !removed.includes(suspect)));
  return [
    ...suspects.flatMap((suspect) => around(without(suspect), 12, 12)),
    ...suspects.flatMap((one, at) => suspects.slice(0, at).flatMap((other) => around(without(one, other), 6, 25))),
    ...(suspects.length < MAX_CAUSES ? extensionsOf(model, 5, 25) : []),
  ];
}

const MAX_STEPS = 8;

function hillClimb(start: Model, neighbours: (model: Model) => readonly Model[]): Model {
  let found = start;
  for (let step = 0; step < MAX_STEPS; step += 1) {
    const next = bestModel(neighbours(found));
    if (next === undefined || next.score <= found.score) break;
    found = next;
  }
  return found;
}

/**
 * Finds the model (set of suspected causes) that best explains the failure counts, by beam search and then hill climbing. Every fitted model
 * stays in `models`. "Everything fails sometimes" partly mimics several causes and would mislead the beam search, so it is a separate start.
 */
export function search(space: SearchSpace): Model {
  const { models, suspects } = space;
  const proposalsFor = proposer(space);
  const extensions =
    (isAllowed: (suspect: HypothesisGroup) => boolean): Extensions =>
    (model, limit, maxGap) =>
      promising(
        proposalsFor(model).filter(({ suspect }) => isAllowed(suspect)),
        limit,
        maxGap,
      ).map((suspect) => models.extended(model, suspect));
  const componentExtensions = extensions((suspect) => !isEverything(suspect));
  const allExtensions = extensions(() => true);
  const grown = beamSearch(models.of([]), componentExtensions);
  const starts = [grown, ...suspects.filter(isEverything).map((suspect) => models.of([suspect]))];
  const localMaxima = starts.map((start) => hillClimb(start, (model) => neighboursOf(model, space, allExtensions)));
  return localMaxima.reduce((leader, model) => (model.score > leader.score ? model : leader));
}
