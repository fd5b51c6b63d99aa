import { describe, expect, it } from 'vitest';
import { context } from '../../../testing/checks/context.js';
import { allChecks } from '../../checks/registry.js';
import type { Cluster } from '../../cluster-file/cluster.js';
import { caseId } from '../../model/case-id.js';
import type { TestCase } from '../../model/test-case.js';
import { type Plan, planRun, type Selection } from '../plan.js';

const IDENTITIES = ['ops', 'root1', 'alice'];

/** A cluster of so many nodes and routes that each identity may call. */
function planOf(nodes: number, routes: number, cluster: Partial<Cluster>, selection?: Selection): Plan {
  const ctx = context({
    nodes: Array.from({ length: nodes }, (_, at) => ({ id: `n${at}`, url: `https://n${at}` })),
    routes: Array.from({ length: routes }, (_, at) => ({
      id: `r${at}`,
      model: `alpha/m${at}`,
      identities: IDENTITIES,
      expect: { status: 200, maxLatencyMs: 1000 },
    })),
    allow: ['spends'],
    ...cluster,
  });
  const broken = (text: string): never => expect.unreachable(text);
  return planRun(allChecks, ctx, selection, broken);
}

const casesOf = ({ cases }: Plan, check: string): readonly TestCase[] => cases.flatMap(({ test }) => (test.check === check ? test : []));
const directIn = (plan: Plan, check = 'route-matrix'): readonly TestCase[] =>
  casesOf(plan, check).filter(({ entry }) => entry === 'direct');
const pairs = (cases: readonly TestCase[], ...[one, other]: readonly ['node' | 'route', 'route' | 'identity']): number =>
  new Set(cases.map((test) => `${test[one]} ${test[other]}`)).size;

describe('with a budget that is too small for every identity on every node', () => {
  const plan = planOf(5, 8, { budget: { completions: 200 } });
  const direct = directIn(plan);

  it('each route is called once on each node', () => {
    expect(direct).toHaveLength(5 * 8);
    expect(pairs(direct, 'node', 'route')).toBe(5 * 8);
  });

  it('each identity calls each of its routes on some node, and some route on each node', () => {
    expect(pairs(direct, 'route', 'identity')).toBe(8 * 3);
    expect(pairs(direct, 'node', 'identity')).toBe(5 * 3);
  });

  it('every identity calls its routes through the balancer', () => {
    expect(casesOf(plan, 'route-matrix').filter(({ entry }) => entry === 'balancer')).toHaveLength(8 * 3);
  });

  it('the limits of routes are tested with the same chats', () => {
    const ids = (check: string) => directIn(plan, check).map((test) => caseId({ ...test, check: '' }));
    expect(ids('latency')).toEqual(ids('route-matrix'));
  });

  it('the plan has the budget that would be large enough, and it is', () => {
    expect(plan.completionsForAll).toBe(288);
    const larger = planOf(5, 8, { budget: { completions: 288 } });
    expect(larger.completionsForAll).toBeUndefined();
    expect(directIn(larger)).toHaveLength(5 * 8 * 3);
  });
});

it.each<[string, number, number, Partial<Cluster>, Selection?]>([
  ['without a budget', 5, 8, {}],
  ['where only reading is allowed', 5, 8, { allow: [], budget: { completions: 1 } }],
  ['in a cluster of three nodes and six routes', 3, 6, { budget: { completions: 10 } }],
])('%s every identity calls its routes on every node', (_, nodes, routes, cluster) => {
  const plan = planOf(nodes, routes, cluster);
  expect(directIn(plan)).toHaveLength(nodes * routes * 3);
  expect(plan.completionsForAll).toBeUndefined();
});

it('one identity that a run is narrowed to calls its routes on every node', () => {
  const plan = planOf(5, 8, { budget: { completions: 100 } }, { identity: ['alice'] });
  expect(directIn(plan)).toHaveLength(5 * 8);
});
