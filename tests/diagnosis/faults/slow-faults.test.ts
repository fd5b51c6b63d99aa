import { describe, it } from 'vitest';
import { startLab } from '../../../packages/lab/src/start-lab.js';
import { drawn, sampleText } from '../../support/sample.js';
import { expectFound } from '../../support/with-fault.js';
import { scenarioSeed } from '../clusters/diagnose-lab.js';
import { allCases, isWaitedFor } from './fault-cases.js';

/** Those that take longest take three minutes here; a machine half as fast must not fail for it. */
const TIMEOUT_MS = 600_000;
const seed = scenarioSeed();
const SAMPLE = 1;
const possible = allCases.filter(isWaitedFor);
const cases = drawn(possible, SAMPLE, seed);

/** Side by side, each in a lab of its own: they cost time, not work. */
describe.concurrent(`faults that are waited for (${sampleText(cases.length, possible.length, seed)})`, () => {
  for (const [index, { name }] of cases.entries()) {
    it(
      `${name} is found, and nobody else is blamed`,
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
