import { afterAll, afterEach, describe, it } from 'vitest';
import { ReusableLab } from '../../../packages/lab/src/score/reusable-lab.js';
import { expectDiagnosed } from '../../support/with-fault.js';
import { scenarioSeed } from '../clusters/diagnose-lab.js';
import { shareOfFaultCases } from './fault-cases.js';

/** After this many faults, a new lab with other random names and another order replaces the current one. */
const FAULTS_PER_LAB = 8;

/** Tests that each fault of one share gives its expected finding and no other, in a three-node lab with random names and order. */
export function testShareOfFaults(nth: number, of: number): void {
  const seed = scenarioSeed();
  const labs = new Map<number, ReusableLab>();
  const labOf = (index: number): ReusableLab => {
    const labIndex = Math.floor(index / FAULTS_PER_LAB);
    const known = labs.get(labIndex) ?? new ReusableLab({ nodes: 3, engine: 'native', disguise: { seed: seed + labIndex } });
    labs.set(labIndex, known);
    return known;
  };
  const cases = shareOfFaultCases(nth, of, seed);

  describe(`faults, share ${nth + 1} of ${of}: ${cases.length} drawn (AISBF_CHECK_SEED=${seed})`, () => {
    afterEach(async ({ task }) => {
      const last = cases.length - 1;
      const index = cases.findIndex(({ name }) => task.name.startsWith(`${name} `));
      // A failed test may leave the lab broken, so the next test gets a new one.
      const done = task.result?.state === 'fail' || index === last || index % FAULTS_PER_LAB === FAULTS_PER_LAB - 1;
      if (done) await labOf(index).drop();
    });
    afterAll(async () => {
      for (const lab of labs.values()) await lab.drop();
    });

    for (const [index, faultCase] of cases.entries()) {
      it(`${faultCase.name} is found, with no false positive`, async () => {
        const lab = await labOf(index).get();
        await expectDiagnosed(lab, faultCase.fault.on(lab, faultCase.place));
      });
    }
  });
}
