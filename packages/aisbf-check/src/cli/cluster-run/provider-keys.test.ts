import { expect, test } from 'vitest';
import { healthy } from '../../../testing/stored/records.js';
import { sameInventory } from '../../checks/verify/same-inventory/check.js';
import { renderPlan } from '../../report/plan-text.js';
import { planDocument } from './dry-run.js';

test.each([
  [{}, true],
  [{ compareProviderSettings: false }, false],
])('with %j, the plan compares provider settings and says that keys cross the network: %s', (keys, compares) => {
  const plan = planDocument({ ...healthy().started.cluster, ...keys }, { checks: [sameInventory] });
  expect(plan.cells.some(({ id }) => id.endsWith('provider-settings'))).toBe(compares);
  expect(renderPlan(plan, { color: false }).includes('API keys cross the network')).toBe(compares);
});
