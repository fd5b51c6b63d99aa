import { expect, test } from 'vitest';
import { checkLabOptions } from './check-lab-options.js';

test.for<[object, string]>([
  [{ fault: 'node-down' }, 'fault is not an option. Did you mean faults?'],
  [{ timeout: 1 }, 'Did you mean timeoutMs?'],
  [{ nodekind: 'real' }, 'Did you mean nodeKind?'],
  [{ nodeKind: 'released' }, 'Please choose one of fake, real.'],
  [{ faults: 'node-down' }, 'faults is not a list'],
  [{ faults: [{ id: 'node-down', on: 'aisbf-1' }] }, 'on is not a key of a fault'],
  [{ containers: { databse: 'mysql' } }, 'Did you mean database?'],
  [{ cluster: 'a.yaml', nodes: 2 }, 'the options cluster and nodes contradict each other'],
  [{ cluster: 'a.yaml', variation: 'slow-model' }, 'the options cluster and variation contradict each other'],
  [{ cluster: 'a.yaml', upstreamHeader: false }, 'the options cluster and upstreamHeader contradict each other'],
])('%j is refused', ([options, message]) => {
  expect(() => checkLabOptions(options)).toThrow(message);
});

test.for<object>([
  {},
  { cluster: 'a.yaml', timeoutMs: 60_000 },
  { cluster: 'a.yaml', config: 'aisbf', release: '0.99.87', nodeKind: 'real', faults: ['node-down'], script: [], nodes: undefined },
  { nodes: 2, upstreamHeader: false, faults: [{ id: 'node-down', place: 'aisbf-1' }], containers: { images: { nginx: 'nginx' } } },
])('%j is accepted', (options) => {
  expect(() => checkLabOptions(options)).not.toThrow();
});
