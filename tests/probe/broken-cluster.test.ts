import { expect, test } from 'vitest';
import { harmLabOptions, measureHarm } from '../../packages/lab/src/score/harm.js';
import { startLab } from '../../packages/lab/src/start-lab.js';

// `aisbf-check score --harm` measures this for every fault at every target.

test('if a node cannot reach a provider, what worked before a gate works after it', async () => {
  await using lab = await startLab(harmLabOptions({ engine: 'native' }));
  const harm = await measureHarm(lab, { id: 'node-cannot-reach-provider', place: 'aisbf-3/alpha' });
  expect(harm.worked).toBeGreaterThanOrEqual(6);
  expect(harm).toMatchObject({ harmed: [], exitCode: 1, found: [expect.stringMatching(/alpha.* aisbf-3/)] });
});
