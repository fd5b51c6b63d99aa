import { isEqual } from 'es-toolkit';
import type { ModelRef } from '../contracts/contract.js';
import type { CheckContext } from '../engine/check.js';
import { routesOf } from '../engine/declared-routes.js';
import { isEffectAllowed } from '../engine/nodes.js';
import { providerRoutingKind } from '../engine/probes/chat.js';
import { specCalls } from '../engine/spec-calls.js';
import { memoizePerObject } from '../model/once.js';
import type { Spec } from '../model/spec.js';
import type { TestCase } from '../model/test-case.js';
import { allStepsOf } from '../specs/permissions.js';
import { specOf } from '../specs/spec-of.js';
import type { PlannedCase } from './scheduler/collect-probes.js';

/** Names one shard of a run that is split across machines. `index` starts at 1. */
export interface ShardOf {
  readonly index: number;
  readonly of: number;
}

interface PlanToSplit {
  readonly cases: readonly PlannedCase[];
  /** The maximum number of requests of each test case, in the order of `cases`. */
  readonly costs: readonly { readonly requests: number }[];
  readonly maySendChats: (planned: PlannedCase) => boolean;
}

/** Test cases that must run on one machine. */
interface Group {
  readonly caseIndexes: number[];
  requests: number;
}

type GroupKey = { readonly kind: 'provider' | 'read-only-spec'; readonly name: string } | { readonly kind: 'common' };

/** The test cases that compare nodes, change shared state, or reach providers that are not known before the run. */
const COMMON: GroupKey = { kind: 'common' };

const keyOfModel = (model: ModelRef | undefined): GroupKey =>
  model !== undefined && providerRoutingKind(model) === 'direct' ? { kind: 'provider', name: model.id } : COMMON;

const modelsByRoute = memoizePerObject(
  (ctx: CheckContext) => new Map(routesOf(ctx).map(({ id, model }) => [id, ctx.contract.parseModel(model)])),
);

const modelsByStep = memoizePerObject(({ cluster }: CheckContext) => new Map(specCalls(cluster).map(({ step, model }) => [step, model])));

function keyOfSpec(ctx: CheckContext, spec: Spec): GroupKey {
  if (spec.isCommand) return COMMON;
  const keys = allStepsOf(spec)
    .filter(({ effect }) => effect !== 'read')
    .map((step) => (step.effect === 'spends' ? keyOfModel(modelsByStep(ctx).get(step)) : COMMON));
  const [first = { kind: 'read-only-spec', name: spec.name }] = keys;
  return keys.every((key) => isEqual(key, first)) ? first : COMMON;
}

function keyOfCase(ctx: CheckContext, test: TestCase): GroupKey {
  const spec = specOf(ctx.cluster, test);
  if (spec !== undefined) return keyOfSpec(ctx, spec);
  // A test case without `entry` may send more than the chat of its route.
  return test.entry === undefined ? COMMON : keyOfModel(modelsByRoute(ctx).get(test.route ?? ''));
}

/**
 * A node adds up the failures that all shards cause, but each shard's guard sees only its own. So all chats that can reach a provider
 * form one group. The chats of the common group can reach any provider.
 */
function groupsIn(ctx: CheckContext, { cases, costs, maySendChats }: PlanToSplit): readonly Group[] {
  const keyed = cases.map((planned) => ({ planned, key: keyOfCase(ctx, planned.test) }));
  const hasCommonChats = isEffectAllowed(ctx, 'spends') && keyed.some(({ planned, key }) => key.kind === 'common' && maySendChats(planned));
  const groups = new Map<string, Group>();
  for (const [index, { key }] of keyed.entries()) {
    const name = JSON.stringify(hasCommonChats && key.kind === 'provider' ? COMMON : key);
    const group = groups.get(name) ?? { caseIndexes: [], requests: 0 };
    group.caseIndexes.push(index);
    group.requests += costs[index]?.requests ?? 0;
    groups.set(name, group);
  }
  return [...groups.values()];
}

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

/** Returns the sorted indexes of one shard's test cases. Every machine computes the same split from the same plan. */
export function caseIndexesOfShard(ctx: CheckContext, plan: PlanToSplit, { index, of }: ShardOf): readonly number[] {
  const groups = splitEvenly(groupsIn(ctx, plan), of)[index - 1] ?? [];
  return groups.flatMap(({ caseIndexes }) => caseIndexes).sort((a, b) => a - b);
}
