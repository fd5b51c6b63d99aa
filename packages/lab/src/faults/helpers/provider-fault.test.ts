import { expect, test } from 'vitest';
import { labSpec } from '../../topology/lab-spec.js';
import { plannedSetup } from './planned-setup.js';
import { withTurnsFor } from './provider-fault.js';

test.each([
  ['takes turns', { alpha: 5, beta: 5, gamma: 1 }, ['alpha', 'beta', 'gamma']],
  ['is preferred', { alpha: 5, beta: 1 }, ['alpha']],
  ['is a spare', { alpha: 1, beta: 5, gamma: 5 }, ['alpha']],
  ['is no member', { beta: 5, gamma: 1 }, ['beta', 'gamma']],
])('if a slow provider %s, the rotation %j keeps %j', (_name, weights, kept) => {
  const members = Object.entries(weights).map(([provider, weight]) => ({ provider, model: 'chat-model', weight }));
  const setup = plannedSetup(
    { ...labSpec({ nodes: 1, contract: 'aisbf-0.99', release: '0.99.87' }), rotations: [{ id: 'shop', members }] },
    'aisbf-1',
  );
  expect(withTurnsFor(setup, 'alpha').rotations['shop']?.providers.map(({ provider_id }) => provider_id)).toEqual(kept);
});
