import type { TargetKind } from '../faults/define-fault.js';
import { findFault } from '../faults/find-fault.js';
import { faultTargets, knownFaults } from '../faults/registry.js';
import type { EngineName, LabContract, NodeKindName } from '../lab-options.js';
import { labSpec } from '../spec/lab-spec.js';
import { narrow } from '../spec/narrow.js';
import { seededRandom } from '../spec/seeded-random.js';
import type { LabSpec } from '../spec/spec.js';
import type { FaultCase, HealthyCase, LabSize } from './case.js';

/** Providers that a chat over the routes of a lab may reach. */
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

export interface ScoreOptions {
  readonly engine: EngineName;
  readonly nodeKind: NodeKindName;
  readonly release?: string;
  readonly repair: boolean;
  /** `ID` (at every place) or `ID:PLACE`; empty: every fault. */
  readonly faults: readonly string[];
  /** Each fault at one of its targets, drawn by the seed, and not at every one. */
  readonly oneTarget: boolean;
  /** Each fault at one of its targets in a lab of its own, whose numbers of nodes, identities and routes are drawn by the seed. */
  readonly drawnSizes: boolean;
  /** So many of the faults at their targets, drawn by the seed; 0: only healthy labs. Left out: all. */
  readonly sample?: number;
  /** How many healthy labs. */
  readonly healthy: number;
  /** So many requests a second of other clients during each diagnosis; 0: it has the cluster for itself. */
  readonly otherClients: number;
  /** The budget of completions of each run; left out: none. */
  readonly completions?: number;
  readonly seed: number;
  /** How often a fault with ranges is tried, each time at a drawn target with drawn values; 0: once at every target, with the middle. */
  readonly draws: number;
  /** Labs at once. */
  readonly jobs: number;
  /** The folder that keeps the run record of each fault; left out: none is kept. */
  readonly records?: string;
}

const NODES = 3;
const OF_PROVIDERS: readonly TargetKind[] = ['provider', 'node/provider'];
/** With fewer nodes or routes nothing can be compared. */
const MIN_TO_COMPARE = 2;
const MAX = { nodes: 7, identities: 4, routes: 8 } as const;

/**
 * Every fault that this engine and these nodes can be brought to show, at every place of a lab of three; or those that are asked for.
 * @throws LabUsageError for a fault or place that is not there
 */
export function faultCases({ engine, nodeKind, faults, sample, oneTarget, drawnSizes, draws, seed }: ScoreOptions): readonly FaultCase[] {
  const spec = labSpec({ nodes: NODES });
  const sent = faults.map((text) => ({ text, found: findFault(text, spec) }));
  const wanted =
    sent.length === 0
      ? knownFaults
          .filter((fault) => fault.engine === undefined || fault.engine === engine)
          .filter(({ released }) => nodeKind === 'fake' || released)
          .flatMap((fault) => faultTargets(fault, spec))
      : sent.flatMap(({ text, found: { fault, place: target } }) =>
          text.includes(':') ? [{ id: fault.id, place: target }] : faultTargets(fault, spec),
        );
  const cases = wanted.map(({ id, place: target = '' }) => ({ id, place: target }));
  const planned = draws > 0 ? drawnCases(cases, draws, seed) : oneTarget || drawnSizes ? oneOfEach(cases, seed) : cases;
  const some = sample === undefined ? planned : drawnSome(planned, sample, seededRandom(seed));
  return drawnSizes ? inDrawnSizes(some, seed) : some;
}

/** Each fault at a target that a lab of drawn size has. */
function inDrawnSizes(cases: readonly FaultCase[], seed: number): readonly FaultCase[] {
  const random = seededRandom(seed);
  return cases.map(({ id }) => {
    for (;;) {
      const size = drawnSize('aisbf-0.99', random, MIN_TO_COMPARE);
      const spec = narrow(labSpec(size), size);
      // Without the dedicated test user no check writes to the database.
      if (!spec.identities.some(({ harness }) => harness === true) || spec.routes.length < MIN_TO_COMPARE) continue;
      const fault = findFault(id, labSpec({ nodes: NODES })).fault;
      if (!fault.isPossible(spec)) continue;
      const inUse = providersInUse(spec);
      // A provider that no route uses is seen by nobody.
      const isSeen = ({ place }: FaultCase): boolean => !OF_PROVIDERS.includes(fault.at) || inUse.has(place.split('/').at(-1) ?? '');
      const possible = faultTargets(fault, spec).map(({ place = '' }) => ({ id, place }));
      const target = atOneTarget(possible.filter(isSeen), id, random);
      if (target !== undefined && (target.place !== '' || fault.at === 'none')) return { ...target, size };
    }
  });
}

/** The fault at one of its targets; undefined where it is not among these. */
function atOneTarget(cases: readonly FaultCase[], id: string, random: () => number): FaultCase | undefined {
  const possible = cases.filter((one) => one.id === id);
  return possible[Math.floor(random() * possible.length)];
}

function oneOfEach(cases: readonly FaultCase[], seed: number): readonly FaultCase[] {
  const random = seededRandom(seed);
  return [...new Set(cases.map(({ id }) => id))].flatMap((id) => atOneTarget(cases, id, random) ?? []);
}

/** Of the faults that have ranges: so many times each, every time at one of its targets and with values of its own. */
function drawnCases(cases: readonly FaultCase[], draws: number, seed: number): readonly FaultCase[] {
  const random = seededRandom(seed);
  const ids = new Set(knownFaults.filter(({ ranges }) => Object.keys(ranges).length > 0).map(({ id }) => id));
  return [...ids].flatMap((id) =>
    Array.from({ length: draws }).flatMap(() => {
      const one = atOneTarget(cases, id, random);
      return one === undefined ? [] : { ...one, seed: Math.floor(random() * 2 ** 31) };
    }),
  );
}

/** So many of a list, in its order. */
function drawnSome<T>(items: readonly T[], count: number, random: () => number): readonly T[] {
  const chosen = items
    .map((item, index) => ({ item, index, at: random() }))
    .sort((left, right) => left.at - right.at)
    .slice(0, count);
  return chosen.sort((left, right) => left.index - right.index).map(({ item }) => item);
}

/** At least one of a list. */
const some = <T>(items: readonly T[], most: number, random: () => number): readonly T[] =>
  drawnSome(items, 1 + Math.floor(random() * Math.min(most, items.length)), random);

function drawnSize(contract: LabContract, random: () => number, fewestNodes = 1): LabSize {
  const spec = labSpec({ nodes: 1, contract });
  const nodes = fewestNodes + Math.floor(random() * (MAX.nodes + 1 - fewestNodes));
  for (;;) {
    const identities = some(spec.identities, MAX.identities, random).map(({ id }) => id);
    const possible = spec.routes.filter((route) => route.identities.some((id) => identities.includes(id))).map(({ id }) => id);
    if (possible.length > 0) return { nodes, contract, identities, routes: some(possible, MAX.routes, random) };
  }
}

/** Healthy labs of random sizes, under both contracts in turn where the nodes keep both. */
export function healthyCases({ healthy, nodeKind, seed }: ScoreOptions): readonly HealthyCase[] {
  const random = seededRandom(seed);
  const contracts: readonly LabContract[] = nodeKind === 'fake' ? ['aisbf-0.99', 'playbook'] : ['aisbf-0.99'];
  return Array.from({ length: healthy }, (_, index) => ({
    options: drawnSize(contracts[index % contracts.length] ?? 'aisbf-0.99', random),
  }));
}
