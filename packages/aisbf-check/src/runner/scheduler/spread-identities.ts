import { groupBy, sortBy, uniqBy } from 'es-toolkit';
import type { Cluster } from '../../cluster-file/cluster.js';
import type { TestCase } from '../../model/test-case.js';
import type { PlannedCase } from './collect-probes.js';

/** With at most this many nodes, identities and routes, no chat is dropped, whatever the budget is. */
const SMALL_CLUSTER = { node: 3, identity: 3, route: 6 } as const;

/** In a healthy run, the chats that test routes use about half of all completions. */
const ROUTE_CHAT_SHARE = 0.5;

const chatKey = ({ node = '', identity = '', route = '' }: TestCase): string => [node, identity, route].join(' ');

const isSmallCluster = (chats: readonly TestCase[]): boolean =>
  (['node', 'identity', 'route'] as const).every((dimension) => {
    const distinctValues = uniqBy(chats, (chat) => chat[dimension]).length;
    return distinctValues <= SMALL_CLUSTER[dimension];
  });

/**
 * Picks one identity for each pair of node and route. It picks the identity that has called the route least often. On a tie, it picks the
 * identity that has called the node least often. With enough pairs, each identity thus calls each of its routes and each node.
 */
export function oneIdentityEach<T extends TestCase>(chats: readonly T[]): readonly T[] {
  const calls = new Map<string, number>();
  const routeKey = ({ route, identity }: TestCase): string => `route ${route} ${identity}`;
  const nodeKey = ({ node, identity }: TestCase): string => `node ${node} ${identity}`;
  const callsOf = (key: string): number => calls.get(key) ?? 0;
  return Object.values(groupBy(chats, ({ node, route }) => `${node} ${route}`)).flatMap((candidates) => {
    const [chosen] = sortBy(candidates, [(chat) => callsOf(routeKey(chat)), (chat) => callsOf(nodeKey(chat))]);
    if (chosen === undefined) return [];
    for (const key of [routeKey(chosen), nodeKey(chosen)]) calls.set(key, callsOf(key) + 1);
    return [chosen];
  });
}

interface ReducedPlan {
  readonly cases: readonly PlannedCase[];
  /** The completion budget at which no test case is dropped. */
  readonly completionsForAll: number;
}

/**
 * Drops chats if the completion budget cannot cover all of them. Each route is still called on each node, but by only one identity.
 * Chats through the balancer are all kept. Returns undefined if nothing needs to be dropped.
 */
export function spreadIdentities(planned: readonly PlannedCase[], { allow, budget }: Cluster): ReducedPlan | undefined {
  const maxCompletions = budget?.completions;
  const maySpendTokens = allow.includes('spends');
  if (maxCompletions === undefined || !maySpendTokens) return undefined;
  const chatCases = planned.filter(({ check }) => check.isChatOfEach === true).map(({ test }) => test);
  const chats = uniqBy(chatCases, chatKey);
  const directChats = chats.filter(({ node }) => node !== undefined);
  const completionsForAll = Math.ceil(chats.length / ROUTE_CHAT_SHARE);
  if (completionsForAll <= maxCompletions || isSmallCluster(directChats)) return undefined;
  const kept = new Set(oneIdentityEach(directChats).map(chatKey));
  const isKept = ({ check, test }: PlannedCase): boolean => {
    const isDirectChat = check.isChatOfEach === true && test.node !== undefined;
    return !isDirectChat || kept.has(chatKey(test));
  };
  return { cases: planned.filter(isKept), completionsForAll };
}
