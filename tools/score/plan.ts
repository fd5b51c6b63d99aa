import type { TargetKind } from '../../packages/lab/src/faults/fault-definition.js';
import { findFault } from '../../packages/lab/src/faults/find-fault.js';
import { faultTargets, knownFaults } from '../../packages/lab/src/faults/registry.js';
import type { EngineName, LabContract, NodeKindName } from '../../packages/lab/src/model/lab-options.js';
import { labSpec } from '../../packages/lab/src/topology/lab-spec.js';
import { narrowLabSpec } from '../../packages/lab/src/topology/narrow.js';
import { seededRandom } from '../../packages/lab/src/topology/seeded-random.js';
import type { LabSpec } from '../../packages/lab/src/topology/spec.js';
import type { FaultCase, HealthyCase, LabSize } from './case.js';

/** Returns the providers that a chat over the lab's routes can reach. */
function providersInUse({ routes, rotations, autoselects }: LabSpec): ReadonlySet<string> {
  const providersOfRotation = (id: string): readonly string[] => {
    const members = rotations.find((rotation) => rotation.id === id)?.members ?? [];
    return members.map(({ provider }) => provider);
  };
  const providersOfAutoselect = (id: string): readonly string[] => {
    const rotationIds = autoselects.find((autoselect) => autoselect.id === id)?.choices ?? [];
    return rotationIds.flatMap(providersOfRotation);
  };
  return new Set(
    routes.flatMap(({ model }) => {
      // A model is either `PROVIDER/MODEL` or `KIND:ID`, such as `rotation:chat-quick`.
      const [kind, id] = model.split(':');
      if (id === undefined) return model.split('/', 1);
      if (kind === 'rotation') return providersOfRotation(id);
      return kind === 'autoselect' ? providersOfAutoselect(id) : [id];
    }),
  );
}

export interface ScoreOptions {
  readonly engine: EngineName;
  readonly nodeKind: NodeKindName;
  readonly release?: string;
  /** Whether to patch a release that cannot connect to MySQL. */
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
  /** How often to test each fault that has numeric parameters, with a random target and random values each time. 0 turns this off. */
  readonly draws: number;
  /** The number of labs that run at once. */
  readonly jobs: number;
  /** The folder for the run records. By default none are written. */
  readonly records?: string;
}

const DEFAULT_NODE_COUNT = 3;
const AS_RELEASED: LabContract = 'aisbf-0.99';
const AS_DOCUMENTED: LabContract = 'playbook';
const NO_TARGET = '';
const SEED_LIMIT = 2 ** 31;
const PROVIDER_TARGET_KINDS: readonly TargetKind[] = ['provider', 'node/provider'];
/** The diagnosis compares nodes and routes with each other, so it needs at least this many of each. */
const MIN_TO_COMPARE = 2;
const MAX_SIZE = { nodes: 7, identities: 4, routes: 8 } as const;

function requestedCases({ engine, nodeKind, faults }: ScoreOptions): readonly { readonly id: string; readonly place?: string }[] {
  const spec = labSpec({ nodes: DEFAULT_NODE_COUNT });
  if (faults.length === 0) {
    return knownFaults
      .filter((fault) => fault.engine === undefined || fault.engine === engine)
      .filter(({ released }) => nodeKind === 'fake' || released)
      .filter((fault) => fault.refusal?.(spec) === undefined)
      .flatMap((fault) => faultTargets(fault, spec));
  }
  return faults.flatMap((text) => {
    const { fault, target } = findFault(text, spec);
    const namesTarget = text.includes(':');
    return namesTarget ? [{ id: fault.id, place: target }] : faultTargets(fault, spec);
  });
}

/**
 * By default every fault is tested at every target of a 3-node lab.
 * @throws LabUsageError for an unknown fault or target
 */
export function faultCases(options: ScoreOptions): readonly FaultCase[] {
  const { sample, oneTarget, seed } = options;
  let cases: readonly FaultCase[] = requestedCases(options).map(({ id, place = NO_TARGET }) => ({ id, place }));
  if (options.draws > 0) cases = withRandomValues(cases, options.draws, seed);
  else if (oneTarget || options.drawnSizes) cases = oneCasePerFault(cases, seed);
  if (sample !== undefined) cases = randomSample(cases, sample, seededRandom(seed));
  return options.drawnSizes ? withRandomSizes(cases, seed) : cases;
}

/** A fault of a provider that no route uses is undetectable. */
function isDetectable(targetKind: TargetKind, target: string, spec: LabSpec): boolean {
  if (!PROVIDER_TARGET_KINDS.includes(targetKind)) return true;
  // The target is `PROVIDER` or `NODE/PROVIDER`.
  const providerId = target.split('/').at(-1) ?? target;
  return providersInUse(spec).has(providerId);
}

function withRandomSizes(cases: readonly FaultCase[], seed: number): readonly FaultCase[] {
  const random = seededRandom(seed);
  return cases.map(({ id }) => {
    for (;;) {
      const size = randomSize(AS_RELEASED, random, MIN_TO_COMPARE);
      const spec = narrowLabSpec(labSpec(size), size);
      // Without the dedicated test user (`harness`) no check writes to the database.
      const hasTestUser = spec.identities.some(({ harness }) => harness === true);
      if (!hasTestUser || spec.routes.length < MIN_TO_COMPARE) continue;
      const { fault } = findFault(id, labSpec({ nodes: DEFAULT_NODE_COUNT }));
      if (!fault.isPossible(spec)) continue;
      const possible = faultTargets(fault, spec).map(({ place = NO_TARGET }) => ({ id, place }));
      const detectable = possible.filter(({ place }) => isDetectable(fault.at, place, spec));
      const picked = pickRandomCase(detectable, id, random);
      if (picked === undefined) continue;
      const lacksRequiredTarget = picked.place === NO_TARGET && fault.at !== 'none';
      if (!lacksRequiredTarget) return { ...picked, size };
    }
  });
}

function pickRandomCase(cases: readonly FaultCase[], id: string, random: () => number): FaultCase | undefined {
  const possible = cases.filter((faultCase) => faultCase.id === id);
  return possible[Math.floor(random() * possible.length)];
}

function oneCasePerFault(cases: readonly FaultCase[], seed: number): readonly FaultCase[] {
  const random = seededRandom(seed);
  const faultIds = [...new Set(cases.map(({ id }) => id))];
  return faultIds.map((id) => pickRandomCase(cases, id, random)).filter((picked) => picked !== undefined);
}

function withRandomValues(cases: readonly FaultCase[], repetitions: number, seed: number): readonly FaultCase[] {
  const random = seededRandom(seed);
  const ids = new Set(knownFaults.filter(({ ranges }) => Object.keys(ranges).length > 0).map(({ id }) => id));
  return [...ids].flatMap((id) =>
    Array.from({ length: repetitions }).flatMap(() => {
      const picked = pickRandomCase(cases, id, random);
      return picked === undefined ? [] : { ...picked, seed: Math.floor(random() * SEED_LIMIT) };
    }),
  );
}

function randomSample<T>(items: readonly T[], count: number, random: () => number): readonly T[] {
  const chosen = items
    .map((item, index) => ({ item, index, rank: random() }))
    .sort((left, right) => left.rank - right.rank)
    .slice(0, count);
  return chosen.sort((left, right) => left.index - right.index).map(({ item }) => item);
}

const randomSubset = <T>(items: readonly T[], maxCount: number, random: () => number): readonly T[] =>
  randomSample(items, 1 + Math.floor(random() * Math.min(maxCount, items.length)), random);

function randomSize(contract: LabContract, random: () => number, minNodes = 1): LabSize {
  const spec = labSpec({ nodes: 1, contract });
  const nodes = minNodes + Math.floor(random() * (MAX_SIZE.nodes + 1 - minNodes));
  for (;;) {
    const identities = randomSubset(spec.identities, MAX_SIZE.identities, random).map(({ id }) => id);
    const usableRoutes = spec.routes.filter((route) => route.identities.some((id) => identities.includes(id))).map(({ id }) => id);
    if (usableRoutes.length > 0) return { nodes, contract, identities, routes: randomSubset(usableRoutes, MAX_SIZE.routes, random) };
  }
}

/** Labs with fake nodes alternate between released and documented behaviour. */
export function healthyCases({ healthy, nodeKind, seed }: ScoreOptions): readonly HealthyCase[] {
  const random = seededRandom(seed);
  const contracts: readonly LabContract[] = nodeKind === 'fake' ? [AS_RELEASED, AS_DOCUMENTED] : [AS_RELEASED];
  return Array.from({ length: healthy }, (_, index) => ({
    options: randomSize(contracts[index % contracts.length] ?? AS_RELEASED, random),
  }));
}
