import { type Located, type LocatedCause, locate } from '../../../packages/aisbf-check/src/diagnose/locate/locate.js';
import type { Level, Observation } from '../../../packages/aisbf-check/src/diagnose/locate/observation.js';
import { drawNumber, type Random, seededRandom, shuffled } from './draw.js';
import { isWithin } from './hidden-cause.js';

const FACTORS = ['node', 'store', 'provider', 'link'] as const;
type Factor = (typeof FACTORS)[number];
type Part = Level<Factor>;

/** What probes depend on: the parts on their way and the links between them. */
export interface PathWorld {
  readonly observations: readonly Observation<Factor>[];
  readonly causes: readonly Part[];
}

const part = (factor: Factor, level: string): Part => ({ factor, level });
const link = (from: string, to: string): Part => part('link', `${from}-${to}`);

/** A probe of a node's health needs the node alone; a token MySQL; a repeated prompt Redis; a chat MySQL and its provider. */
function pathsTo(node: string, from: string, providers: readonly string[]): readonly (readonly Part[])[] {
  const arrival = [link(from, node), part('node', node)];
  const store = (name: string): readonly Part[] => [link(node, name), part('store', name)];
  return [
    arrival,
    [...arrival, ...store('mysql')],
    [...arrival, ...store('redis')],
    ...providers.map((provider) => [...arrival, ...store('mysql'), link(node, provider), part('provider', provider)]),
  ];
}

const REPEATS = 6;
const NOISE = 0.02;

const nameOf = ({ factor, level }: Part): string => `${factor} ${level}`;

/** None of them hides behind another: each has probes of its own. */
function drawBroken(random: Random, parts: readonly Part[], paths: readonly (readonly Part[])[], count: number): readonly Part[] {
  const supports = (one: Part): readonly boolean[] => paths.map((path) => path.some((met) => nameOf(met) === nameOf(one)));
  for (;;) {
    const drawn = shuffled(random, parts).slice(0, count);
    const isHidden = drawn.some((one) => drawn.some((other) => one !== other && isWithin(supports(one), supports(other))));
    if (!isHidden) return drawn;
  }
}

export function drawPathWorld(random: Random, causes: number, rate: number): PathWorld {
  const nodes = Array.from({ length: 3 + drawNumber(random, 6) }, (_, at) => `n${at + 1}`);
  const providers = Array.from({ length: 2 + drawNumber(random, 4) }, (_, at) => `p${at + 1}`);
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

/** Every cause is named, or is one of the alternatives to what is named, and nobody else is. */
function isFound(causes: readonly Part[], located: readonly Located<Factor>[]): boolean {
  const isOneOf = (cause: LocatedCause<Factor>): boolean =>
    cause.length === 1 && causes.some((one) => cause[0] !== undefined && nameOf(one) === nameOf(cause[0]));
  const hits = located.map(({ cause, rivals }) => [cause, ...rivals].filter(isOneOf));
  return hits.every((own) => own.length > 0) && new Set(hits.flat().map(([one]) => one?.level)).size === causes.length;
}

/** How many of so many worlds with links and stores are located rightly. */
export function countPathsFound(worlds: number, seed: number, causes: number, rate: number): number {
  const random = seededRandom(seed);
  return Array.from({ length: worlds }, () => drawPathWorld(random, causes, rate)).filter((world) =>
    isFound(world.causes, locate(world.observations, { factors: FACTORS, grouped: 'node' })),
  ).length;
}
