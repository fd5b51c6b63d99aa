import { expect, test } from 'vitest';
import { labOf } from '../../testing/stored/other-sizes.js';
import { healthy } from '../../testing/stored/records.js';
import { contextOf } from '../../testing/stored/rerun.js';
import { planRun } from '../runner/plan.js';
import { usualCostOfPlan } from '../runner/usual-cost.js';
import { checkCatalogue } from './catalogue.js';
import { allChecks } from './registry.js';

const fail = (text: string): never => expect.unreachable(text);

test('the estimate is within 15% of what a healthy lab was sent', () => {
  const ctx = contextOf();
  // Each rotation of the lab prefers one member.
  const options = { catalogue: checkCatalogue, prefersOneMember: true };
  const { total } = usualCostOfPlan(planRun(allChecks, ctx, undefined, fail), ctx, options);
  const { requests = 0, completions = 0 } = healthy().ended?.spent ?? {};
  expect(Math.abs(total.requests / requests - 1)).toBeLessThan(0.15);
  expect(Math.abs(total.completions / completions - 1)).toBeLessThan(0.15);
});

test('doubles the upper bound for twice as many nodes', () => {
  const boundOf = (nodes: number) => planRun(allChecks, contextOf(healthy(), labOf(nodes).cluster), undefined, fail).worstCase;
  const [smaller, larger] = [boundOf(20), boundOf(40)];
  expect(larger.requests / smaller.requests).toBeLessThan(2.05);
  expect(larger.completions / smaller.completions).toBeLessThan(2.05);
});
