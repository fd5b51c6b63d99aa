import { casesWithOneUsageRow } from '../checks/verify/duplicate-chats/subjects.js';
import type { CheckContext } from '../engine/check.js';
import { memoizePerObject } from '../model/once.js';
import type { TestCase } from '../model/test-case.js';
import { allStepsOf } from '../specs/permissions.js';
import { specOf } from '../specs/spec-of.js';

/** Names one shard of a run that is split across machines. `index` starts at 1. */
export interface ShardOf {
  readonly index: number;
  readonly of: number;
}

interface RouteTarget {
  readonly provider: string;
  /** Identifies the model. Two routes to the same model send the same chats. */
  readonly model: string;
}

const targetsByRoute = ({ cluster, contract }: CheckContext): ReadonlyMap<string, RouteTarget> =>
  new Map(
    cluster.routes.map(({ id, model }) => {
      const parsed = contract.parseModel(model);
      return [id, { provider: `${parsed?.kind} ${parsed?.id}`, model: parsed === undefined ? model : JSON.stringify(parsed) }];
    }),
  );

/** `casesWithOneUsageRow` lists the test cases that count usage rows. It labels them with a check id, which is not needed here. */
const NO_CHECK_ID = '';
const SHARED_GROUP = '';
const NO_PROVIDER = '';

const splittableRoutes = memoizePerObject((ctx: CheckContext) => {
  const targets = targetsByRoute(ctx);
  // One check counts the usage rows of these providers, so no other shard may send chats to them.
  const countedProviders = new Set(casesWithOneUsageRow(ctx, NO_CHECK_ID).map(({ route = '' }) => targets.get(route)?.provider));
  return new Map([...targets].filter(([, { provider }]) => !countedProviders.has(provider)));
});

/** Test cases that must run on one machine, because their results are compared or they use the same chats. */
interface Group {
  readonly provider: string;
  readonly caseIndexes: number[];
  requests: number;
}

interface PlanToSplit {
  readonly cells: readonly { readonly cell: TestCase }[];
  /** The maximum number of requests of each test case, in the order of `cells`. */
  readonly costs: readonly { readonly requests: number }[];
}

/**
 * Groups the test cases. In the result, the groups of one provider are adjacent.
 * - The chats of one model form a group, because a chat through the balancer is compared with the direct chats to all nodes.
 * - Each spec that only reads forms a group.
 * - All other test cases share one group, because they compare nodes or change shared state.
 */
function groupsIn(ctx: CheckContext, { cells, costs }: PlanToSplit): readonly Group[] {
  const groups = new Map<string, Group>();
  const routes = splittableRoutes(ctx);
  for (const [index, { cell }] of cells.entries()) {
    // `entry` says whether requests go directly to a node or through the balancer. A test case without it stays in the shared group.
    const target = cell.entry === undefined ? undefined : routes.get(cell.route ?? '');
    const spec = specOf(ctx.cluster, cell);
    const onlyReads = spec !== undefined && allStepsOf(spec).every(({ effect }) => effect === 'read');
    const name = onlyReads ? `spec ${spec.name}` : (target?.model ?? SHARED_GROUP);
    const group = groups.get(name) ?? { provider: target?.provider ?? NO_PROVIDER, caseIndexes: [], requests: 0 };
    group.caseIndexes.push(index);
    group.requests += costs[index]?.requests ?? 0;
    groups.set(name, group);
  }
  const allGroups = [...groups.values()];
  const providerOrder = [...new Set(allGroups.map(({ provider }) => provider))];
  return allGroups.toSorted((a, b) => providerOrder.indexOf(a.provider) - providerOrder.indexOf(b.provider));
}

export const maxShardCount = (ctx: CheckContext, plan: PlanToSplit): number => groupsIn(ctx, plan).length;

/** Splits the groups, in order, into shards that send about equally many requests. No shard is empty if there are enough groups. */
function splitEvenly(groups: readonly Group[], shardCount: number): readonly (readonly Group[])[] {
  const shards: Group[][] = [[]];
  let unassignedRequests = groups.reduce((sum, { requests }) => sum + requests, 0);
  let shardRequests = 0;
  for (const [index, group] of groups.entries()) {
    const shard = shards.at(-1) ?? [];
    const laterShards = shardCount - shards.length;
    const fairShare = (unassignedRequests + shardRequests) / (laterShards + 1);
    // A group still fits if at least half of its requests are within the fair share.
    const wouldExceedShare = shardRequests + group.requests / 2 > fairShare;
    const remainingGroups = groups.length - index;
    const laterShardsNeedAllRemainingGroups = remainingGroups <= laterShards;
    const isFull = wouldExceedShare || laterShardsNeedAllRemainingGroups;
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
 * Returns the sorted indexes of one shard's test cases. Every machine computes the same split from the same plan. Each provider is kept on
 * as few shards as possible, because one shard cannot see that the provider has failed on another.
 */
export function caseIndexesOfShard(ctx: CheckContext, plan: PlanToSplit, { index, of }: ShardOf): readonly number[] {
  const groups = splitEvenly(groupsIn(ctx, plan), of)[index - 1] ?? [];
  return groups.flatMap(({ caseIndexes }) => caseIndexes).sort((a, b) => a - b);
}
