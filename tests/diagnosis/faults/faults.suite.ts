// The symptom tests have a fault of a node, the database, the cache and a token. `aisbf-check score` runs the whole catalogue.
import { afterAll, it } from 'vitest';
import { ReusableLab } from '../../../packages/lab/src/uses/shared/reusable-lab.js';
import { SEED } from '../../support/seed.js';
import { expectDiagnosed, faultNamed } from '../../support/with-fault.js';

const labs = new ReusableLab({ nodes: 3, engine: 'native', disguise: { seed: SEED } });
afterAll(() => labs.drop());

it.for([
  'balancer-drops-authorization',
  'mysql-read-only',
  'redis-lacks-replicas',
  'provider-down:beta',
  'node-cannot-reach-provider:aisbf-3/alpha',
  'node-old-provider-key:aisbf-3/alpha',
  'cache-left-at-sqlite',
  'old-response-in-cache',
  'node-hangs:aisbf-2',
])('%s is found, with no false positive', async (name, { onTestFailed }) => {
  // A failed test may leave the lab broken, so the next test gets a new one.
  onTestFailed(() => labs.drop());
  const lab = await labs.get();
  await expectDiagnosed(lab, faultNamed(lab, name));
});
