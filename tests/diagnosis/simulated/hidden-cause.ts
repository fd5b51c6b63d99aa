import type { SimulatedCluster, SimulatedRequest } from './cluster.js';
import { drawNumber, drawOne, type Random, shuffled } from './draw.js';

export type Factor = 'node' | 'identity' | 'route' | 'provider' | 'entry' | 'order' | 'everything';

export interface Level {
  readonly factor: Factor;
  readonly level: string;
}

/** A cause affects a request that matches all of its factors. If a factor has several levels, any one of them matches. */
export type Cause = readonly Level[];

export const KINDS = ['node', 'identity', 'route', 'provider', 'entry', 'pair', 'group', 'every'] as const;
export type Kind = (typeof KINDS)[number];

export interface HiddenCause {
  readonly kind: Kind;
  readonly cause: Cause;
}

/** What a run records of a request. */
export interface Outcome {
  readonly at: number;
  readonly entry: 'direct' | 'balancer';
  /** The node is missing if the balancer does not name it. */
  readonly node?: string;
  readonly identity: string;
  readonly route: string;
  readonly providers: readonly string[];
  readonly failed: boolean;
}

const PAIRS = [
  ['node', 'provider'],
  ['identity', 'route'],
  ['node', 'route'],
  ['node', 'identity'],
] as const;

type Component = (typeof PAIRS)[number][number];

function drawLevel(random: Random, { nodes, identities, routes, providers }: SimulatedCluster, factor: Component): Level {
  const levels = { node: nodes, identity: identities, route: routes.map(({ id }) => id), provider: providers };
  return { factor, level: drawOne(random, levels[factor]) };
}

/** Draws a period, so that every k-th request fails at about the given rate. */
function drawPeriod(random: Random, rate: number): string {
  const period = rate === 0.2 ? 5 : rate === 0.5 ? 2 : drawOne(random, [2, 5]);
  return `every ${period} from ${drawNumber(random, period)}`;
}

export function drawCause(random: Random, cluster: SimulatedCluster, kind: Kind, rate: number): Cause {
  switch (kind) {
    case 'entry':
      return [{ factor: 'entry', level: random() < 0.75 ? 'balancer' : 'direct' }];
    case 'pair':
      return drawOne(random, PAIRS).map((factor) => drawLevel(random, cluster, factor));
    case 'group':
      return shuffled(random, cluster.nodes)
        .slice(0, Math.ceil(cluster.nodes.length / 2))
        .toSorted()
        .map((level) => ({ factor: 'node', level }));
    case 'every':
      return [{ factor: 'order', level: drawPeriod(random, rate) }];
    default:
      return [drawLevel(random, cluster, kind)];
  }
}

function isInPeriod(position: number, level: string): boolean {
  const [period = 1, first = 0] = (level.match(/\d+/g) ?? []).map(Number);
  return position % period === first;
}

const byFactor = (cause: Cause): readonly (readonly Level[])[] =>
  [...new Set(cause.map(({ factor }) => factor))].map((factor) => cause.filter((one) => one.factor === factor));

function hasLevel(request: SimulatedRequest, { factor, level }: Level): boolean {
  if (factor === 'everything') return true;
  if (factor === 'order') return isInPeriod(request.at, level);
  const levels = {
    node: request.servedNode,
    provider: request.reachedProvider,
    identity: request.identity,
    route: request.route,
    entry: request.entry,
  };
  return levels[factor] === level;
}

/** Returns true if the cause affects the request. */
export const touches = (cause: Cause, request: SimulatedRequest): boolean =>
  byFactor(cause).every((levels) => levels.some((level) => hasLevel(request, level)));

function mayHaveLevel(outcome: Outcome, { factor, level }: Level): boolean {
  if (factor === 'everything') return true;
  if (factor === 'order') return isInPeriod(outcome.at, level);
  if (factor === 'node') return outcome.node === undefined || outcome.node === level;
  if (factor === 'provider') return outcome.providers.includes(level);
  return outcome[factor] === level;
}

/** Returns for each outcome whether the cause may have affected it, as far as a run can see. */
export function supportOf(cause: Cause, outcomes: readonly Outcome[]): readonly boolean[] {
  const factors = byFactor(cause);
  return outcomes.map((outcome) => factors.every((levels) => levels.some((level) => mayHaveLevel(outcome, level))));
}

export const isSame = (one: readonly boolean[], other: readonly boolean[]): boolean => one.every((touched, at) => touched === other[at]);
export const isWithin = (one: readonly boolean[], other: readonly boolean[]): boolean =>
  one.every((touched, at) => !touched || other[at] === true);
