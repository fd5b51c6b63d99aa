// The symptom tests have a fault of a node, the database, the cache and a token. `aisbf-check score` runs the whole catalogue.
import { afterAll, describe, it } from 'vitest';
import { ReusableLab } from '../../../packages/lab/src/uses/shared/reusable-lab.js';
import { SEED } from '../../support/seed.js';
import { expectDiagnosed, faultNamed } from '../../support/with-fault.js';

/** These faults affect all nodes alike, so no majority of healthy nodes is needed. */
const OF_THE_CLUSTER = [
  'balancer-drops-authorization',
  'mysql-read-only',
  'redis-lacks-replicas',
  'provider-down:beta',
  'cache-left-at-sqlite',
  'old-response-in-cache',
];
const OF_ONE_NODE = ['node-cannot-reach-provider:aisbf-3/alpha', 'node-old-provider-key:aisbf-3/alpha', 'node-hangs:aisbf-2'];

describe.for([
  { nodes: 2, faults: OF_THE_CLUSTER },
  { nodes: 3, faults: OF_ONE_NODE },
])('in a lab of $nodes nodes', ({ nodes, faults }) => {
  const labs = new ReusableLab({ nodes, engine: 'native', disguise: { seed: SEED } });
  afterAll(() => labs.drop());

  it.for(faults)('%s is found, with no false positive', async (name, { onTestFailed }) => {
    // A failed test may leave the lab broken, so the next test gets a new one.
    onTestFailed(() => labs.drop());
    const lab = await labs.get();
    await expectDiagnosed(lab, faultNamed(lab, name));
  });
});
