import { expect, test } from 'vitest';
import { startLab } from '../../packages/lab/src/api/start-lab.js';
import { harmLabOptions, measureHarm } from '../../tools/score/harm.js';

// `tools/score --harm` measures this for every fault at every target.

test('if a node cannot reach a provider, what worked before a gate works after it', async () => {
  await using lab = await startLab(harmLabOptions({ engine: 'native' }));
  const harm = await measureHarm(lab, { id: 'node-cannot-reach-provider', place: 'aisbf-3/alpha' });
  expect(harm.worked).toBeGreaterThanOrEqual(6);
  expect(harm).toMatchObject({ harmed: [], exitCode: 1, found: [expect.stringMatching(/alpha.* aisbf-3/)] });
});
