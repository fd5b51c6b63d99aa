import { afterAll, it } from 'vitest';
import { ReusableLab } from '../../../packages/lab/src/uses/reproduce/reusable-lab.js';
import { SEED } from '../../support/seed.js';
import { expectDiagnosed, faultNamed } from '../../support/with-fault.js';

/** Declares a test for each fault. The tests share one lab with random names. */
export function testFaults(names: readonly string[]): void {
  const labs = new ReusableLab({ nodes: 3, engine: 'native', disguise: { seed: SEED } });
  afterAll(() => labs.drop());

  it.for(names)('%s is found, with no false positive', async (name, { onTestFailed }) => {
    // A failed test may leave the lab broken, so the next test gets a new one.
    onTestFailed(() => labs.drop());
    const lab = await labs.get();
    await expectDiagnosed(lab, faultNamed(lab, name));
  });
}
