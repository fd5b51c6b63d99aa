import { type Located, type LocatedCause, locate } from '../../../packages/aisbf-check/src/diagnose/locate/locate.js';
import type { Level, Observation } from '../../../packages/aisbf-check/src/diagnose/locate/observation.js';
import { drawNumber, type Random, seededRandom, shuffled } from './draw.js';
import { isWithin } from './hidden-cause.js';

const FACTORS = ['node', 'store', 'provider', 'link'] as const;
type Factor = (typeof FACTORS)[number];
type Component = Level<Factor>;

/** A simulated cluster in which each probe depends on a path of components and the links between them. */
export interface PathWorld {
  readonly observations: readonly Observation<Factor>[];
  readonly causes: readonly Component[];
}

const component = (factor: Factor, level: string): Component => ({ factor, level });
const link = (from: string, to: string): Component => component('link', `${from}-${to}`);

/**
 * Returns the path of each probe: health needs only the node, a token MySQL, a repeated prompt Redis, and a chat MySQL and its provider.
 */
function pathsTo(node: string, from: string, providers: readonly string[]): readonly (readonly Component[])[] {
  const arrival = [link(from, node), component('node', node)];
  const store = (name: string): readonly Component[] => [link(node, name), component('store', name)];
  return [
    arrival,
    [...arrival, ...store('mysql')],
    [...arrival, ...store('redis')],
    ...providers.map((provider) => [...arrival, ...store('mysql'), link(node, provider), component('provider', provider)]),
  ];
}

const REPEATS = 6;
const NOISE = 0.02;

const nameOf = ({ factor, level }: Component): string => `${factor} ${level}`;

/** Draws broken components so that none hides another: each has a probe that the other does not affect. */
function drawBroken(
  random: Random,
  parts: readonly Component[],
  paths: readonly (readonly Component[])[],
  count: number,
): readonly Component[] {
  const supports = (one: Component): readonly boolean[] => paths.map((path) => path.some((met) => nameOf(met) === nameOf(one)));
  for (;;) {
    const drawn = shuffled(random, parts).slice(0, count);
    const isHidden = drawn.some((one) => drawn.some((other) => one !== other && isWithin(supports(one), supports(other))));
    if (!isHidden) return drawn;
  }
}

export function drawPathWorld(random: Random, causes: number, rate: number): PathWorld {
  const nodes = Array.from({ length: 3 + drawNumber(random, 6) }, (_, index) => `n${index + 1}`);
  const providers = Array.from({ length: 2 + drawNumber(random, 4) }, (_, index) => `p${index + 1}`);
  const paths = nodes.flatMap((node) => [...pathsTo(node, 'client', providers), ...pathsTo(node, 'balancer', providers)]);
  const parts = [...new Map(paths.flat().map((one) => [nameOf(one), one])).values()];
  const broken = drawBroken(random, parts, paths, causes);
  const names = new Set(broken.map(nameOf));
  const observations = paths.map((met): Observation<Factor> => {
    const hits = met.filter((one) => names.has(nameOf(one))).length;
    const fails = (): boolean => random() < NOISE || Array.from({ length: hits }, () => random() < rate).includes(true);
    return { met, failed: Array.from({ length: REPEATS }, fails).filter(Boolean).length, of: REPEATS };
  });
  return { observations, causes: broken };
}

/** Returns true if every cause is a suspect or an alternative, and every finding includes a cause. */
function isFound(causes: readonly Component[], located: readonly Located<Factor>[]): boolean {
  const isOneOf = (cause: LocatedCause<Factor>): boolean =>
    cause.length === 1 && causes.some((one) => cause[0] !== undefined && nameOf(one) === nameOf(cause[0]));
  const hits = located.map(({ cause, rivals }) => [cause, ...rivals].filter(isOneOf));
  return hits.every((own) => own.length > 0) && new Set(hits.flat().map(([one]) => one?.level)).size === causes.length;
}

/** Returns the number of worlds in which the engine locates the causes correctly. */
export function countPathsFound(worlds: number, seed: number, causes: number, rate: number): number {
  const random = seededRandom(seed);
  return Array.from({ length: worlds }, () => drawPathWorld(random, causes, rate)).filter((world) =>
    isFound(world.causes, locate(world.observations, { factors: FACTORS, grouped: 'node' })),
  ).length;
}
