import { describe, expect, it } from 'vitest';
import { baseCluster, context } from '../../testing/checks/context.js';
import { allChecks } from '../checks/registry.js';
import type { Route } from '../cluster-file/cluster.js';
import type { CheckContext } from '../engine/check.js';
import { caseId } from '../model/case-id.js';
import type { TestCase } from '../model/test-case.js';
import { specsOf } from '../specs/file/load-specs.js';
import { planRun } from './plan.js';

const PROVIDERS = ['alpha', 'beta', 'gamma', 'delta'];
const routeTo = (model: string): Route => ({ id: model, model, identities: ['ops'], expect: { status: 200 } });
const DIRECT_ROUTES = Array.from({ length: 24 }, (_, index) => routeTo(`${PROVIDERS[index % 4]}/m${index}`));
const CHAT_CHECKS = allChecks.filter(({ id }) => ['route-matrix', 'streaming', 'specs', 'same-version'].includes(id));

const chatStep = (model: string) => ({ chat: { model, prompt: 'Hello' } });
const chatSpec = (model: string) => ({ name: model, as: 'ops', ...chatStep(model) });
const specsFrom = (specs: readonly object[]) => specsOf(JSON.stringify(specs), baseCluster);

const broken = (text: string): never => {
  throw new Error(text);
};

function shardsOf(ctx: CheckContext, of: number, checks = allChecks): readonly (readonly TestCase[])[] {
  const plans = Array.from({ length: of }, (_, index) => planRun(checks, ctx, undefined, broken, { index: index + 1, of }));
  return plans.map(({ cases }) => cases.map(({ test }) => test));
}

const countWith = (shards: readonly (readonly TestCase[])[], isWanted: (test: TestCase) => boolean): number =>
  shards.filter((cases) => cases.some(isWanted)).length;

const callsProvider =
  (provider: string) =>
  ({ route, part }: TestCase): boolean =>
    [route, part].some((name) => name?.startsWith(`${provider}/`));

describe.each([2, 3, 5, 25])('%i shards', (of) => {
  it('hold each test case once, and only those beyond the number of groups are empty', () => {
    const ctx = context({ routes: DIRECT_ROUTES, allow: [] });
    const shards = shardsOf(ctx, of);
    expect(shards.flat().map(caseId).toSorted()).toEqual(shardsOf(ctx, 1).flat().map(caseId).toSorted());
    expect(countWith(shards, () => true)).toBe(Math.min(of, PROVIDERS.length + 1));
    expect(countWith(shards, ({ route }) => route === undefined)).toBe(1);
  });

  it('divide direct routes and specs by provider', () => {
    const specs = specsFrom(PROVIDERS.map((provider) => chatSpec(`${provider}/other`)));
    const shards = shardsOf(context({ routes: DIRECT_ROUTES, specs }), of, CHAT_CHECKS);
    expect(PROVIDERS.map((provider) => countWith(shards, callsProvider(provider)))).toEqual([1, 1, 1, 1]);
    expect(countWith(shards, ({ check }) => check === 'specs')).toBeGreaterThan(1);
  });

  it.each([
    ['a rotation', [routeTo('rotation/support')], [], CHAT_CHECKS],
    ['an autoselect in a spec', [], [chatSpec('autoselect/chat')], CHAT_CHECKS],
    ['a spec with two providers', [], [{ name: 'both', as: 'ops', steps: ['alpha/m', 'beta/m'].map(chatStep) }], CHAT_CHECKS],
    ['a check that chooses its route', [], [], allChecks],
  ])('keep all chats together if there is %s, but not the specs that read', (_, routes, chatSpecs, checks) => {
    const specs = specsFrom([...chatSpecs, { name: 'a read', request: 'GET /health' }]);
    const ctx = context({ routes: [...DIRECT_ROUTES, ...routes], specs });
    const shards = shardsOf(ctx, of, checks);
    expect(countWith(shards, ({ part }) => part !== 'a read')).toBe(1);
    expect(countWith(shards, () => true)).toBe(2);
  });
});

it('shards of chats are about as large as each other', () => {
  const ctx = context({ routes: DIRECT_ROUTES });
  const requests = [1, 2].map((index) => planRun(CHAT_CHECKS, ctx, undefined, broken, { index, of: 2 }).worstCase.requests);
  expect(Math.max(...requests)).toBeLessThanOrEqual(2 * Math.min(...requests));
});
