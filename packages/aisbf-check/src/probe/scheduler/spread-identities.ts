import { groupBy, sortBy, uniqBy } from 'es-toolkit';
import type { Cluster } from '../../cluster-file/cluster.js';
import type { TestCase } from '../../model/test-case.js';
import type { PlannedCase } from './collect-probes.js';

/** Up to this size every identity calls its routes on every node, whatever the budget is. */
const ALWAYS_WHOLE = { node: 3, identity: 3, route: 6 } as const;

/** In a healthy run the other checks send about as many completions as those of routes (docs/internals/figures.md). */
const SHARE_OF_ROUTES = 0.5;

const chatOf = ({ node = '', identity = '', route = '' }: TestCase): string => [node, identity, route].join(' ');

const isSmall = (chats: readonly TestCase[]): boolean =>
  (['node', 'identity', 'route'] as const).every((name) => uniqBy(chats, (chat) => chat[name]).length <= ALWAYS_WHOLE[name]);

/**
 * For each route on each node one identity: one that called this route on the fewest nodes so far, and among those one that called the fewest
 * routes on this node. So each identity meets each of its routes, and each node, as soon as there are enough of them.
 */
export function oneIdentityEach<T extends TestCase>(chats: readonly T[]): readonly T[] {
  const calls = new Map<string, number>();
  const placesOf = ({ node, identity, route }: TestCase): readonly string[] => [`route ${route} ${identity}`, `node ${node} ${identity}`];
  return Object.values(groupBy(chats, ({ node, route }) => `${node} ${route}`)).flatMap((ways) => {
    const [fewest] = sortBy(
      ways,
      [0, 1].map((at) => (way: TestCase) => calls.get(placesOf(way)[at] ?? '') ?? 0),
    );
    for (const place of fewest === undefined ? [] : placesOf(fewest)) calls.set(place, (calls.get(place) ?? 0) + 1);
    return fewest ?? [];
  });
}

interface Spread {
  readonly cells: readonly PlannedCase[];
  /** A budget with which nothing is left out. */
  readonly completionsForAll: number;
}

/**
 * The test cases without some chats, where all of them would take more completions than the budget has: each route is still called on each node,
 * by one identity instead of all. Through the balancer every identity calls its routes. Undefined: the budget is large enough for all.
 */
export function spreadIdentities(planned: readonly PlannedCase[], { allow, budget }: Cluster): Spread | undefined {
  const most = budget?.completions;
  if (most === undefined || !allow.includes('spends')) return undefined;
  const chats = uniqBy(
    planned.flatMap(({ check, cell }) => (check.isChatOfEach === true ? cell : [])),
    chatOf,
  );
  const direct = chats.filter(({ node }) => node !== undefined);
  const completionsForAll = Math.ceil(chats.length / SHARE_OF_ROUTES);
  if (completionsForAll <= most || isSmall(direct)) return undefined;
  const kept = new Set(oneIdentityEach(direct).map(chatOf));
  const isKept = ({ check, cell }: PlannedCase): boolean =>
    check.isChatOfEach !== true || cell.node === undefined || kept.has(chatOf(cell));
  return { cells: planned.filter(isKept), completionsForAll };
}
