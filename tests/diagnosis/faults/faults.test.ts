// The symptom tests have faults of a node, the database, the cache and a token, and four-inputs.test.ts has a provider.
// `aisbf-check score` runs the whole catalogue.
import { it } from 'vitest';
import { startLab } from '../../../packages/lab/src/start-lab.js';
import { SMALL_LAB } from '../../../tools/invent/small-lab.js';
import { SEED } from '../../support/seed.js';
import { expectDiagnosed, faultNamed } from '../../support/with-fault.js';

it('a node that cannot reach a provider is found, with no false positive', async () => {
  await using lab = await startLab({ ...SMALL_LAB, disguise: { seed: SEED } });
  await expectDiagnosed(lab, faultNamed(lab, 'node-cannot-reach-provider:aisbf-3/alpha'));
});
