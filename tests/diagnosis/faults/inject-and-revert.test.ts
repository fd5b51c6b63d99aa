import { expect, it } from 'vitest';
import { startLab } from '../../../packages/lab/src/start-lab.js';
import { testInjectAndRevert } from './inject-and-revert.js';

// tests/diagnosis/clusters also injects faults at other targets and before the nodes start, and diagnoses them.
testInjectAndRevert('aisbf-0.99');

it('injects several faults at once into a lab with random names, each at its canonical target', async () => {
  const faults = ['node-on-sqlite:aisbf-1', 'node-memory-cache:aisbf-1', 'node-down:aisbf-2', 'token-scope-mcp:bob'];
  await using lab = await startLab({ nodes: 3, engine: 'native', faults, disguise: { seed: 11 } });
  expect(lab.internals.startFaults.map(({ id, place: target }) => `${id}:${target}`)).toEqual(faults);
  for (const targeted of lab.internals.startFaults) expect(await targeted.prove()).toMatchObject({ inForce: true });
  const levels = lab.internals.expected.flatMap(({ culprits }) => culprits.map(({ level }) => level));
  for (const level of levels) expect(lab.clusterFile).toContain(`id: ${level}\n`);
  expect(lab.clusterFile).not.toContain('aisbf-1');
});
