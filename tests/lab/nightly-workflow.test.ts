import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { knownFaults } from '../../packages/lab/src/faults/registry.js';
import { allVariations } from '../../packages/lab/src/variations/registry.js';

const workflow = readFileSync(join(import.meta.dirname, '../../.github/workflows/nightly.yml'), 'utf8');

it('each known miss of the night names a fault or a variation', () => {
  const named = [...workflow.matchAll(/--known-miss ([\w-]+)/g)].map(([, id]) => id);
  expect([...knownFaults, ...allVariations].map(({ id }) => id)).toEqual(expect.arrayContaining(named));
});

it('the night sets up balancers as root, because apt installs their libraries', () => {
  const steps = workflow.split('\n').filter((line) => /npm run setup .*(--balancers|--variations|matrix\.setup)/.test(line));
  expect(steps).not.toEqual([]);
  expect(steps.filter((line) => !line.includes('run: sudo '))).toEqual([]);
});
