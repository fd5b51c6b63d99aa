import type { CheckContext } from '../checks/core/check.js';
import { countedCases } from '../checks/duplicate-chats/subjects.js';
import { oncePer } from '../model/once.js';
import type { TestCase } from '../model/test-case.js';
import { allStepsOf } from '../specs/permissions.js';
import { specOf } from '../specs/spec-of.js';

/** Names one shard of a run that is split across machines. `index` starts at 1. */
export interface ShardOf {
  readonly index: number;
  readonly of: number;
}

interface Chats {
  readonly provider: string;
  /** Routes to one model send the same chats. */
  readonly model: string;
}

const chatsOf = ({ cluster, contract }: CheckContext): ReadonlyMap<string, Chats> =>
  new Map(
    cluster.routes.map(({ id, model }) => {
      const named = contract.parseModel(model);
      return [id, { provider: `${named?.kind} ${named?.id}`, model: named === undefined ? model : JSON.stringify(named) }];
    }),
  );

/** Returns the routes whose test cases may go to separate shards. */
const routesIn = oncePer((ctx: CheckContext) => {
  const chats = chatsOf(ctx);
  // A check counts the usage rows of these providers, so no other shard may send chats to them.
  const counted = new Set(countedCases(ctx, '').map(({ route = '' }) => chats.get(route)?.provider));
  return new Map([...chats].filter(([, { provider }]) => !counted.has(provider)));
});

/** Test cases that must run on one machine, because they are compared or share chats. `places` are their indexes in the plan. */
interface Group {
  readonly provider: string;
  readonly places: number[];
  requests: number;
}

/** The test cases to divide, and the most that each can send. */
interface Divisible {
  readonly cells: readonly { readonly cell: TestCase }[];
  readonly costs: readonly { readonly requests: number }[];
}

/**
 * The chats of one model form a group, because a chat through the balancer is compared with those on all nodes. Each read-only spec forms a
 * group. All other test cases form one more, because they compare nodes or change shared state. Groups of one provider are adjacent.
 */
function groupsIn(ctx: CheckContext, { cells, costs }: Divisible): readonly Group[] {
  const groups = new Map<string, Group>();
  const routes = routesIn(ctx);
  for (const [index, { cell }] of cells.entries()) {
    const chats = cell.entry === undefined ? undefined : routes.get(cell.route ?? '');
    const spec = specOf(ctx.cluster, cell);
    const onlyReads = spec !== undefined && allStepsOf(spec).every(({ effect }) => effect === 'read');
    const name = onlyReads ? `spec ${spec.name}` : (chats?.model ?? '');
    const group = groups.get(name) ?? { provider: chats?.provider ?? '', places: [], requests: 0 };
    group.places.push(index);
    group.requests += costs[index]?.requests ?? 0;
    groups.set(name, group);
  }
  const rankOf = new Map([...new Set([...groups.values()].map(({ provider }) => provider))].map((provider, rank) => [provider, rank]));
  return [...groups.values()].toSorted((a, b) => (rankOf.get(a.provider) ?? 0) - (rankOf.get(b.provider) ?? 0));
}

/** Returns the largest number of shards that a plan can be split into. */
export const mostShards = (ctx: CheckContext, plan: Divisible): number => groupsIn(ctx, plan).length;

/** Splits the groups, in order, into shards that send about equally many requests. No shard is empty if there are enough groups. */
function splitEvenly(groups: readonly Group[], shardCount: number): readonly (readonly Group[])[] {
  const shards: Group[][] = [[]];
  let unassignedRequests = groups.reduce((sum, { requests }) => sum + requests, 0);
  let shardRequests = 0;
  for (const [index, group] of groups.entries()) {
    const shard = shards.at(-1) ?? [];
    const laterShards = shardCount - shards.length;
    const fairShare = (unassignedRequests + shardRequests) / (laterShards + 1);
    const isFull = shardRequests + group.requests / 2 > fairShare || groups.length - index <= laterShards;
    if (shard.length > 0 && laterShards > 0 && isFull) {
      shards.push([group]);
      shardRequests = 0;
    } else shard.push(group);
    shardRequests += group.requests;
    unassignedRequests -= group.requests;
  }
  return shards;
}

/**
 * Returns the sorted indexes of one shard's test cases. Every machine computes the same split from the same plan. Few shards use any one
 * provider, because a shard cannot see that provider's failures on another.
 */
export const caseIndexesOfShard = (ctx: CheckContext, plan: Divisible, { index, of }: ShardOf): readonly number[] =>
  (splitEvenly(groupsIn(ctx, plan), of)[index - 1] ?? []).flatMap(({ places }) => places).sort((a, b) => a - b);
