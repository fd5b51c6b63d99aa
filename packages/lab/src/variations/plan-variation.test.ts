import { expect, it } from 'vitest';
import type { LabOptions } from '../model/lab-options.js';
import { planVariation } from './plan-variation.js';

it.each<[string, LabOptions, string]>([
  ['api-onyl', {}, 'Did you mean api-only?'],
  ['api-only', { engine: 'docker' }, '--engine native'],
  ['backup-server', { nodes: 1 }, '--nodes'],
  ['release-next', { nodeKind: 'real' }, '--node-kind fake'],
  ['api-only', { faults: ['balancer-misses-node:aisbf-1'] }, 'the component that balancer-misses-node uses'],
])('%s with %o is refused before anything starts', (id, options, message) => {
  expect(() => planVariation(id, options)).toThrow(message);
});
