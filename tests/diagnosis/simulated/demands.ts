import type { Size } from './cluster.js';
import { drawOne, type Random, seededRandom } from './draw.js';
import { KINDS, type Kind } from './hidden-cause.js';
import { withMoreRequests } from './more-requests.js';
import { type Conditions, type World, worldOf } from './world.js';

/** The accuracy that the diagnosis must reach under some conditions, in percent of the worlds (simulated clusters with hidden causes). */
export interface Demand {
  readonly name: string;
  /** The minimum share of worlds in which exactly the true causes are named. */
  readonly exact: number;
  /** The maximum share of worlds with a false positive that is reported as certain. */
  readonly wrongButSure: number;
  conditions(random: Random): Conditions;
  /** Selects the worlds that count. By default all of them do. */
  counts?(world: World): boolean;
  /** The number of additional requests, which the engine chooses. */
  readonly moreRequests?: number;
}

const RATES = [1, 0.5, 0.2] as const;
const WITHOUT_PERIODS: readonly Kind[] = KINDS.filter((kind) => kind !== 'every');
/** Clusters from 3 to 200 nodes, the small ones more often. */
const MIX: readonly Size[] = [
  ...Array<Size>(4).fill([3, 2, 6]),
  ...Array<Size>(3).fill([5, 3, 12]),
  ...Array<Size>(2).fill([20, 3, 20]),
  [200, 2, 10],
];

const mixed = (random: Random): Conditions => ({
  size: drawOne(random, MIX),
  repeats: drawOne(random, [1, 2, 3]),
  causes: drawOne(random, [1, 2, 3]),
  noise: drawOne(random, [0, 0.02, 0.05]),
  rate: drawOne(random, RATES),
});

/** Returns one demand for each failure rate. Each request is sent twice, and 2 % fail by chance. */
const bySize = (size: Size, causes: number, exact: readonly number[], wrongButSure: readonly number[]): readonly Demand[] =>
  RATES.map((rate, index) => ({
    name: `${size.join('x')}, ${causes} ${causes === 1 ? 'cause' : 'causes'}, rate ${rate}`,
    exact: exact[index] ?? 0,
    wrongButSure: wrongButSure[index] ?? 0,
    conditions: () => ({ size, repeats: 2, causes, noise: 0.02, rate }),
  }));

const byKind = (name: string, kind: Kind, exact: number, counts?: Demand['counts']): Demand => ({
  name: `one cause, any size and rate: ${name}`,
  exact,
  wrongButSure: 0.5,
  conditions: (random) => ({ ...mixed(random), causes: 1, kinds: [kind] }),
  ...(counts === undefined ? {} : { counts }),
});

const SMALL: readonly Size[] = [
  [3, 2, 6],
  [3, 2, 6],
  [5, 3, 12],
];

/** Returns demands for runs that send each request once, and then the 48 most informative ones. */
const afterMore = (causes: number, exact: readonly number[]): readonly Demand[] =>
  RATES.map((rate, index) => ({
    name: `48 more requests, ${causes} ${causes === 1 ? 'cause' : 'causes'}, rate ${rate}`,
    exact: exact[index] ?? 0,
    wrongButSure: 1,
    conditions: (random) => ({ size: drawOne(random, SMALL), repeats: 1, causes, noise: 0.02, rate, kinds: WITHOUT_PERIODS }),
    moreRequests: 48,
  }));

const SPREAD: readonly Size[] = [
  [5, 3, 12],
  [20, 3, 20],
];

const isBehindRotation = ({ causes: [hidden], outcomes }: World): boolean =>
  outcomes.some(({ providers }) => providers.length > 1 && providers.includes(hidden?.cause[0]?.level ?? ''));

export const demands: readonly Demand[] = [
  ...bySize([3, 2, 6], 1, [99, 86, 62], [0.3, 0.7, 0.5]),
  ...bySize([3, 2, 6], 2, [87, 60, 19], [1.2, 1.2, 1.2]),
  ...bySize([3, 2, 6], 3, [63, 22, 0], [1.2, 3, 3]),
  ...bySize([5, 3, 12], 1, [99, 95, 85], [0.2, 0.2, 0.2]),
  ...bySize([5, 3, 12], 2, [96, 88, 53], [0.5, 0.5, 0.5]),
  ...bySize([5, 3, 12], 3, [90, 69, 30], [1, 1, 1]),
  ...bySize([20, 3, 20], 1, [99, 97, 95], [0.3, 0.3, 0.3]),
  ...bySize([20, 3, 20], 2, [98, 92, 81], [0.3, 0.3, 0.3]),
  byKind('a provider behind rotations', 'provider', 90, isBehindRotation),
  byKind('a pair', 'pair', 71),
  byKind('half of the nodes', 'group', 90),
  ...afterMore(1, [100, 98, 85]),
  ...afterMore(2, [93, 85, 33]),
  { name: 'everything mixed', exact: 72, wrongButSure: 0.7, conditions: mixed },
];

/**
 * In these rows a small budget lets only one identity call each route on each node. They have no goals, and are for comparison with
 * `demands`.
 */
export const spreadRows: readonly Demand[] = SPREAD.flatMap((size) =>
  [1, 2].flatMap((causes) =>
    bySize(size, causes, [], []).map((row) => ({ ...row, conditions: (random) => ({ ...row.conditions(random), design: 'spread' }) })),
  ),
);

/** These worlds have random failures and no cause, so every suspect is a false positive. */
export const onlyNoise: Demand = {
  name: 'no cause, 2 or 5 % noise',
  exact: 98,
  wrongButSure: 0,
  conditions: (random) => ({ ...mixed(random), causes: 0, noise: drawOne(random, [0.02, 0.05]) }),
  counts: ({ outcomes }) => outcomes.some(({ failed }) => failed),
};

/** Generates `count` worlds for a demand. The same seed gives the same worlds. */
export function* worldsOf({ conditions, counts = () => true, moreRequests = 0 }: Demand, count: number, seed: number): Iterable<World> {
  const random = seededRandom(seed);
  for (let found = 0; found < count;) {
    const world = worldOf(Math.floor(random() * 2 ** 32), conditions(random));
    if (world === undefined || !counts(world)) continue;
    found += 1;
    yield moreRequests === 0 ? world : withMoreRequests(world, moreRequests, random);
  }
}
