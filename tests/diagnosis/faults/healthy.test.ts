import { describe, expect, it } from 'vitest';
import { startLab } from '../../../packages/lab/src/start-lab.js';
import { drawSample, sampleText } from '../../support/sample.js';
import { diagnoseLab, scenarioSeed } from '../clusters/diagnose-lab.js';

const shapes = (['aisbf-0.99', 'playbook'] as const).flatMap((contract) => [1, 2, 3].map((nodes) => ({ contract, nodes })));
const SAMPLE = 3;
const seed = scenarioSeed();
const cases = drawSample(shapes, SAMPLE, seed);

describe(`a healthy lab (${sampleText(cases.length, shapes.length, seed)})`, () => {
  it.each(cases)('of $nodes nodes with the contract $contract gives no finding', async (shape) => {
    await using lab = await startLab({ ...shape, engine: 'native' });
    const document = await diagnoseLab(lab);
    expect(document.findings).toEqual([]);
    expect(document.checks.filter((check) => check.verdict !== 'pass' && check.verdict !== 'not-applicable')).toEqual([]);
    expect(document).toMatchObject({ verdict: 'pass', exitCode: 0 });
  });
});
