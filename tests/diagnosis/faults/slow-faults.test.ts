import { describe, it } from 'vitest';
import { startLab } from '../../../packages/lab/src/start-lab.js';
import { drawSample, sampleText } from '../../support/sample.js';
import { expectFound } from '../../support/with-fault.js';
import { scenarioSeed } from '../clusters/diagnose-lab.js';
import { allCases, isSlowFaultCase } from './fault-cases.js';

/** The slowest faults take 3 minutes, and must not time out on a machine that is half as fast. */
const TIMEOUT_MS = 600_000;
const seed = scenarioSeed();
const SAMPLE = 1;
const possible = allCases.filter(isSlowFaultCase);
const cases = drawSample(possible, SAMPLE, seed);

/** The tests run concurrently, each in its own lab, because they mostly wait. */
describe.concurrent(`faults that need waiting (${sampleText(cases.length, possible.length, seed)})`, () => {
  for (const [index, { name }] of cases.entries()) {
    it(
      `${name} is found, with no false positive`,
      async () => {
        await using lab = await startLab({ nodes: 3, engine: 'native', faults: [name], disguise: { seed: seed + index } });
        const [expected] = lab.internals.expected;
        if (expected === undefined) throw new Error(`Failed to read what ${name} expects: the lab lists nothing.`);
        await expectFound(lab, expected);
      },
      TIMEOUT_MS,
    );
  }
});
