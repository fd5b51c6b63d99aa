import { type Design, drawCluster, drawRequests, type SimulatedCluster, type SimulatedRequest, type Size } from './cluster.js';
import { drawOne, type Random, seededRandom } from './draw.js';
import { drawCause, type HiddenCause, isSame, isWithin, KINDS, type Kind, type Outcome, supportOf, touches } from './hidden-cause.js';

export interface Conditions {
  readonly size: Size;
  readonly repeats: number;
  readonly design?: Design;
  readonly causes: number;
  /** The share of requests that fail by chance. */
  readonly noise: number;
  /** The share of its requests that each cause makes fail. */
  readonly rate: number;
  readonly kinds?: readonly Kind[];
}

/** A simulated cluster with hidden causes, and the outcomes that a run would record on it. */
export interface World {
  readonly conditions: Conditions;
  readonly outcomes: readonly Outcome[];
  readonly causes: readonly HiddenCause[];
  readonly cluster: SimulatedCluster;
}

const ONLY_ONCE: readonly Kind[] = ['every', 'group', 'entry'];

function drawKinds(random: Random, { causes, kinds = KINDS }: Conditions): readonly Kind[] | undefined {
  const drawn = Array.from({ length: causes }, () => drawOne(random, kinds));
  return ONLY_ONCE.some((kind) => drawn.filter((one) => one === kind).length > 1) ? undefined : drawn;
}

/** Returns true if the causes include every level of a factor. They could then not be distinguished from a failure of everything. */
function coverAFactor(causes: readonly HiddenCause[], { nodes, identities, routes, providers }: SimulatedCluster): boolean {
  const sizes = { node: nodes.length, identity: identities.length, route: routes.length, provider: providers.length, entry: 2 };
  const alone = causes.flatMap(({ cause }) => (new Set(cause.map(({ factor }) => factor)).size === 1 ? cause : []));
  return Object.entries(sizes).some(
    ([name, size]) => new Set(alone.filter(({ factor }) => factor === name).map(({ level }) => level)).size === size,
  );
}

/** Returns true if the outcomes can distinguish each cause from everything, from either half of a pair, and from the other causes. */
function canBeFound(causes: readonly HiddenCause[], outcomes: readonly Outcome[]): boolean {
  const supports = causes.map(({ cause }) => supportOf(cause, outcomes));
  return causes.every(({ kind, cause }, index) => {
    const support = supports[index] ?? [];
    if (!support.includes(true) || !support.includes(false)) return false;
    if (kind === 'pair' && cause.some((half) => isSame(supportOf([half], outcomes), support))) return false;
    return causes.every(
      ({ kind: other }, otherIndex) =>
        otherIndex === index || kind === 'every' || other === 'every' || !isWithin(support, supports[otherIndex] ?? []),
    );
  });
}

/** Returns what a run records of a request. The node behind a balancer is known only if the balancer names it. */
function recorded(
  { at, entry, identity, route, providers, servedNode }: SimulatedRequest,
  { namesNodes }: SimulatedCluster,
  failed: boolean,
): Outcome {
  return { at, entry, ...(entry === 'direct' || namesNodes ? { node: servedNode } : {}), identity, route, providers, failed };
}

/** Sends one more request into the same world. */
export function outcomeOf({ cluster, causes, conditions: { noise, rate } }: World, request: SimulatedRequest, random: Random): Outcome {
  const failures = [random() < noise, ...causes.map(({ kind, cause }) => touches(cause, request) && (kind === 'every' || random() < rate))];
  return recorded(request, cluster, failures.includes(true));
}

function tryDrawWorld(random: Random, conditions: Conditions): World | undefined {
  const cluster = drawCluster(random, conditions.size);
  const requests = drawRequests(random, cluster, conditions);
  const causes = drawKinds(random, conditions)?.map((kind) => ({ kind, cause: drawCause(random, cluster, kind, conditions.rate) }));
  if (causes === undefined) return undefined;
  const hits = causes.map(() => 0);
  const outcomes = requests.map((request): Outcome => {
    let failed = random() < conditions.noise;
    causes.forEach(({ kind, cause }, index) => {
      if (!touches(cause, request) || !(kind === 'every' || random() < conditions.rate)) return;
      hits[index] = (hits[index] ?? 0) + 1;
      failed = true;
    });
    return recorded(request, cluster, failed);
  });
  // The engine cannot be expected to find a cause that made fewer than 2 requests fail.
  const isFair = !coverAFactor(causes, cluster) && hits.every((count) => count >= 2) && canBeFound(causes, outcomes);
  return isFair ? { conditions, outcomes, causes, cluster } : undefined;
}

const MAX_ATTEMPTS = 400;

/** Returns the world of a seed, or undefined if no attempt gives a solvable one under these conditions. */
export function worldOf(seed: number, conditions: Conditions): World | undefined {
  const random = seededRandom(seed);
  for (let count = 0; count < MAX_ATTEMPTS; count += 1) {
    const world = tryDrawWorld(random, conditions);
    if (world !== undefined) return world;
  }
  return undefined;
}
