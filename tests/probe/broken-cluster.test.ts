import { afterAll, expect, test } from 'vitest';
import { harmLabOptions, measureHarm } from '../../packages/lab/src/score/harm.js';
import { ReusableLab } from '../../packages/lab/src/score/reusable-lab.js';

// `aisbf-check score --harm` measures this for every fault at every target.

const labs = new ReusableLab(harmLabOptions({ engine: 'native' }));
afterAll(() => labs.drop());

test.each([['aisbf-3', 'alpha']])('if %s cannot reach %s, what worked before a gate works after it', async (node, provider) => {
  const harm = await measureHarm(await labs.get(), { id: 'node-cannot-reach-provider', place: `${node}/${provider}` });
  expect(harm.worked).toBeGreaterThanOrEqual(6);
  expect(harm).toMatchObject({ harmed: [], exitCode: 1, found: [expect.stringMatching(new RegExp(`${provider}.* ${node}`))] });
});
