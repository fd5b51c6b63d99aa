import type { TargetKind } from '../faults/define-fault.js';
import { findFault } from '../faults/find-fault.js';
import { faultTargets, knownFaults } from '../faults/registry.js';
import type { EngineName, LabContract, NodeKindName } from '../lab-options.js';
import { labSpec } from '../spec/lab-spec.js';
import { narrow } from '../spec/narrow.js';
import { seededRandom } from '../spec/seeded-random.js';
import type { LabSpec } from '../spec/spec.js';
import type { FaultCase, HealthyCase, LabSize } from './case.js';

/** Returns the providers that a chat over the lab's routes can reach. */
function providersInUse({ routes, rotations, autoselects }: LabSpec): ReadonlySet<string> {
  const ofRotation = (id: string): readonly string[] =>
    rotations.find((one) => one.id === id)?.members.map(({ provider }) => provider) ?? [];
  const ofAutoselect = (id: string): readonly string[] => autoselects.find((one) => one.id === id)?.choices.flatMap(ofRotation) ?? [];
  return new Set(
    routes.flatMap(({ model }) => {
      const [kind, id] = model.split(':');
      if (id === undefined) return model.split('/', 1);
      return kind === 'rotation' ? ofRotation(id) : kind === 'autoselect' ? ofAutoselect(id) : [id];
    }),
  );
}

/** The settings of `aisbf-check score`, which injects faults into labs and measures how well they are diagnosed. */
export interface ScoreOptions {
  readonly engine: EngineName;
  readonly nodeKind: NodeKindName;
  readonly release?: string;
  readonly repair: boolean;
  /** The faults to test, as `ID` (at every target) or `ID:TARGET`. An empty list means all faults. */
  readonly faults: readonly string[];
  /** Whether each fault is tested at one random target instead of at every target. */
  readonly oneTarget: boolean;
  /** Whether each fault is tested at one target in its own lab, with a random number of nodes, identities and routes. */
  readonly drawnSizes: boolean;
  /** The size of a random sample of the fault cases. By default all run, and with 0 only healthy labs do. */
  readonly sample?: number;
  /** The number of healthy labs. */
  readonly healthy: number;
  /** Background traffic during each diagnosis, in requests per second. */
  readonly otherClients: number;
  /** The most chat completions that each run may request. By default there is no limit. */
  readonly completions?: number;
  readonly seed: number;
  /** How often each fault with ranges is tested, with a random target and values. With 0, faults use the middle of their ranges. */
  readonly draws: number;
  /** The number of labs that run at once. */
  readonly jobs: number;
  /** The folder for the run records. By default none are written. */
  readonly records?: string;
}

const DEFAULT_NODE_COUNT = 3;
const PROVIDER_TARGET_KINDS: readonly TargetKind[] = ['provider', 'node/provider'];
/** The diagnosis compares nodes and routes with each other, so it needs at least this many of each. */
const MIN_TO_COMPARE = 2;
const MAX_SIZE = { nodes: 7, identities: 4, routes: 8 } as const;

/**
 * Plans the fault cases: the requested faults, or by default every fault that the engine and node kind support, at every target of a 3-node lab.
 * @throws LabUsageError for an unknown fault or target
 */
export function faultCases({ engine, nodeKind, faults, sample, oneTarget, drawnSizes, draws, seed }: ScoreOptions): readonly FaultCase[] {
  const spec = labSpec({ nodes: DEFAULT_NODE_COUNT });
  const requested = faults.map((text) => ({ text, found: findFault(text, spec) }));
  const wanted =
    requested.length === 0
      ? knownFaults
          .filter((fault) => fault.engine === undefined || fault.engine === engine)
          .filter(({ released }) => nodeKind === 'fake' || released)
          .flatMap((fault) => faultTargets(fault, spec))
      : requested.flatMap(({ text, found: { fault, place: target } }) =>
          text.includes(':') ? [{ id: fault.id, place: target }] : faultTargets(fault, spec),
        );
  const cases = wanted.map(({ id, place: target = '' }) => ({ id, place: target }));
  const planned = draws > 0 ? withRandomValues(cases, draws, seed) : oneTarget || drawnSizes ? oneCasePerFault(cases, seed) : cases;
  const sampled = sample === undefined ? planned : randomSample(planned, sample, seededRandom(seed));
  return drawnSizes ? withRandomSizes(sampled, seed) : sampled;
}

/** Gives each fault a lab of random size, and a target that exists in that lab. */
function withRandomSizes(cases: readonly FaultCase[], seed: number): readonly FaultCase[] {
  const random = seededRandom(seed);
  return cases.map(({ id }) => {
    for (;;) {
      const size = randomSize('aisbf-0.99', random, MIN_TO_COMPARE);
      const spec = narrow(labSpec(size), size);
      // Without the dedicated test user no check writes to the database.
      if (!spec.identities.some(({ harness }) => harness === true) || spec.routes.length < MIN_TO_COMPARE) continue;
      const fault = findFault(id, labSpec({ nodes: DEFAULT_NODE_COUNT })).fault;
      if (!fault.isPossible(spec)) continue;
      const inUse = providersInUse(spec);
      // A fault of a provider that no route uses cannot be detected.
      const isDetectable = ({ place }: FaultCase): boolean =>
        !PROVIDER_TARGET_KINDS.includes(fault.at) || inUse.has(place.split('/').at(-1) ?? '');
      const possible = faultTargets(fault, spec).map(({ place = '' }) => ({ id, place }));
      const target = pickRandomCase(possible.filter(isDetectable), id, random);
      if (target !== undefined && (target.place !== '' || fault.at === 'none')) return { ...target, size };
    }
  });
}

/** Picks a random case of the fault with that id. Returns undefined if there is none. */
function pickRandomCase(cases: readonly FaultCase[], id: string, random: () => number): FaultCase | undefined {
  const possible = cases.filter((one) => one.id === id);
  return possible[Math.floor(random() * possible.length)];
}

function oneCasePerFault(cases: readonly FaultCase[], seed: number): readonly FaultCase[] {
  const random = seededRandom(seed);
  return [...new Set(cases.map(({ id }) => id))].flatMap((id) => pickRandomCase(cases, id, random) ?? []);
}

/** Repeats each fault that has ranges `draws` times, each time with a random target and its own seed. */
function withRandomValues(cases: readonly FaultCase[], draws: number, seed: number): readonly FaultCase[] {
  const random = seededRandom(seed);
  const ids = new Set(knownFaults.filter(({ ranges }) => Object.keys(ranges).length > 0).map(({ id }) => id));
  return [...ids].flatMap((id) =>
    Array.from({ length: draws }).flatMap(() => {
      const picked = pickRandomCase(cases, id, random);
      return picked === undefined ? [] : { ...picked, seed: Math.floor(random() * 2 ** 31) };
    }),
  );
}

/** Returns a random sample of `count` items in their original order. */
function randomSample<T>(items: readonly T[], count: number, random: () => number): readonly T[] {
  const chosen = items
    .map((item, index) => ({ item, index, rank: random() }))
    .sort((left, right) => left.rank - right.rank)
    .slice(0, count);
  return chosen.sort((left, right) => left.index - right.index).map(({ item }) => item);
}

/** Returns a random sample of 1 to `maxCount` items. */
const randomSubset = <T>(items: readonly T[], maxCount: number, random: () => number): readonly T[] =>
  randomSample(items, 1 + Math.floor(random() * Math.min(maxCount, items.length)), random);

function randomSize(contract: LabContract, random: () => number, minNodes = 1): LabSize {
  const spec = labSpec({ nodes: 1, contract });
  const nodes = minNodes + Math.floor(random() * (MAX_SIZE.nodes + 1 - minNodes));
  for (;;) {
    const identities = randomSubset(spec.identities, MAX_SIZE.identities, random).map(({ id }) => id);
    const possible = spec.routes.filter((route) => route.identities.some((id) => identities.includes(id))).map(({ id }) => id);
    if (possible.length > 0) return { nodes, contract, identities, routes: randomSubset(possible, MAX_SIZE.routes, random) };
  }
}

/** Plans healthy labs of random sizes. With fake nodes they alternate between the 2 contracts. */
export function healthyCases({ healthy, nodeKind, seed }: ScoreOptions): readonly HealthyCase[] {
  const random = seededRandom(seed);
  const contracts: readonly LabContract[] = nodeKind === 'fake' ? ['aisbf-0.99', 'playbook'] : ['aisbf-0.99'];
  return Array.from({ length: healthy }, (_, index) => ({
    options: randomSize(contracts[index % contracts.length] ?? 'aisbf-0.99', random),
  }));
}
