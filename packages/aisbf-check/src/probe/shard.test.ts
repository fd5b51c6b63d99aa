import { expect, it } from 'vitest';
import { context } from '../../testing/checks/context.js';
import { allChecks } from '../checks/registry.js';
import { caseId } from '../model/case-id.js';
import type { TestCase } from '../model/test-case.js';
import { planRun } from './plan.js';
import { caseIndexesOfShard, maxShardCount } from './shard.js';

const PROVIDERS = ['alpha', 'beta', 'gamma', 'delta'];
const ctx = context({
  routes: Array.from({ length: 24 }, (_, at) => ({
    id: `r${at}`,
    model: `${PROVIDERS[at % 4]}/m${at}`,
    identities: ['ops'],
    expect: { status: 200 },
  })),
});
const broken = (text: string): never => {
  throw new Error(text);
};
const plan = planRun(allChecks, ctx, undefined, broken);
const casesOf = (index: number, of: number): readonly TestCase[] =>
  caseIndexesOfShard(ctx, plan, { index, of }).flatMap((place) => plan.cells[place]?.cell ?? []);
const shardsOf = (of: number) => Array.from({ length: of }, (_, at) => casesOf(at + 1, of));
const all = plan.cells.map(({ cell }) => caseId(cell)).toSorted();

it('however many shards there are, each test case is in one of them, and none is empty', () => {
  const most = maxShardCount(ctx, plan);
  expect(most).toBe(25);
  for (let of = 1; of <= most; of += 1) {
    const shards = shardsOf(of);
    expect(shards.flat().map(caseId).toSorted()).toEqual(all);
    expect(shards.filter((cases) => cases.length === 0)).toEqual([]);
  }
});

it('the chats of one model stay in one shard, and so do the test cases without a route', () => {
  for (const of of [2, 5, 20]) {
    const shardsWith = (isWanted: (testCase: TestCase) => boolean): number => shardsOf(of).filter((cases) => cases.some(isWanted)).length;
    for (const { id } of ctx.cluster.routes) expect(shardsWith(({ route, entry }) => route === id && entry !== undefined)).toBe(1);
    expect(shardsWith(({ route }) => route === undefined)).toBe(1);
  }
});

it('few shards send chats over one provider', () => {
  const shards = shardsOf(5).map((cases) => new Set(cases.flatMap(({ route }) => PROVIDERS[Number(route?.slice(1)) % 4] ?? [])));
  // Four providers on five machines: at each border between two machines one provider is on both.
  expect(shards.reduce((sum, providers) => sum + providers.size, 0)).toBeLessThanOrEqual(PROVIDERS.length + 4);
});

it('shards of chats are about as large as each other', () => {
  const requests = [1, 2, 3, 4, 5].map((index) => planRun(allChecks, ctx, undefined, broken, { index, of: 5 }).worstCase.requests);
  const chats = requests.slice(1);
  expect(Math.max(...chats)).toBeLessThanOrEqual(2 * Math.min(...chats));
});
