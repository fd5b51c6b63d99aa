import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import { withFaults } from '../../../packages/lab/src/faults/with-faults.js';
import type { Lab } from '../../../packages/lab/src/model/lab.js';
import { portless } from '../../lab/client.js';
import { faultNamed } from '../../support/with-fault.js';

/** Only these faults change the cluster file: they are mistakes in the file, or they need TLS or a declared limit. */
const FAULTS_THAT_CHANGE_FILE = [
  'username-differs',
  'tokens-exchanged',
  'wrong-route-prefix',
  'node-certificate-expired',
  'limit-counted-per-node',
];

describe.each([
  { contract: 'aisbf-0.99', faults: [...FAULTS_THAT_CHANGE_FILE, 'balancer-misses-node', 'redis-full', 'route-missing'] },
  { contract: 'playbook', faults: ['migration-behind', 'node-on-sqlite', 'shared-prefix', 'token-scope-mcp'] },
] as const)('in a running lab with the contract $contract', ({ contract, faults }) => {
  let lab: Lab;
  let healthy: string;
  beforeAll(async () => {
    lab = await startLab({ nodes: 2, contract, engine: 'native' });
    healthy = portless(lab.clusterFile);
  });
  afterAll(() => lab.stop());

  it.each(faults)('%s is injected, proven and reverted, and changes the cluster file only if it must', async (id) => {
    const during = await withFaults([faultNamed(lab, id)], () => Promise.resolve(portless(lab.clusterFile)));
    if (FAULTS_THAT_CHANGE_FILE.includes(id)) expect(during).not.toBe(healthy);
    else expect(during).toBe(healthy);
    expect(portless(lab.clusterFile)).toBe(healthy);
  });
});

it('injects several faults at once into a lab with random names, each at its canonical target', async () => {
  const faults = ['node-on-sqlite:aisbf-1', 'node-memory-cache:aisbf-1', 'node-down:aisbf-2', 'token-scope-mcp:bob'];
  await using lab = await startLab({ nodes: 3, engine: 'native', faults, disguise: { seed: 11 } });
  expect(lab.internals.startFaults.map(({ id, place: target }) => `${id}:${target}`)).toEqual(faults);
  for (const targeted of lab.internals.startFaults) expect(await targeted.prove()).toMatchObject({ inForce: true });
  const levels = lab.internals.expected.flatMap(({ culprits }) => culprits.map(({ level }) => level));
  for (const level of levels) expect(lab.clusterFile).toContain(`id: ${level}\n`);
  expect(lab.clusterFile).not.toContain('aisbf-1');
});
