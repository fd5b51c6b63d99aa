import { describe, expect, it } from 'vitest';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import { diagnoseLab } from '../clusters/diagnose-lab.js';

// from-the-shell.nightly.test.ts has the usual three nodes.
describe('a healthy lab', () => {
  it.each([
    { contract: 'aisbf-0.99', nodes: 1 },
    { contract: 'playbook', nodes: 2 },
  ] as const)('of $nodes nodes with the contract $contract gives no finding', async (shape) => {
    await using lab = await startLab({ ...shape, engine: 'native' });
    const document = await diagnoseLab(lab);
    expect(document.findings).toEqual([]);
    expect(document.checks.filter((check) => check.verdict !== 'pass' && check.verdict !== 'not-applicable')).toEqual([]);
    expect(document).toMatchObject({ verdict: 'pass', exitCode: 0 });
  });
});
