import { expect, it } from 'vitest';
import { baseCluster } from '../../testing/checks/context.js';
import { specsOf } from './file/load-specs.js';
import { checksOfSpecs, type SpecFilter, selectedSpecs } from './select-specs.js';

it.each<[SpecFilter, string[] | undefined]>([
  [{}, undefined],
  [{ tags: ['x'] }, ['a', 'b']],
  [{ tags: ['x'], specs: ['b', 'c'] }, ['b']],
])('the filter %j selects %j', (filter, names) => {
  const file = '[{ name: a, tags: [x, y], request: GET /a }, { name: b, tags: x, request: GET /b }, { name: c, request: GET /c }]';
  expect(selectedSpecs(specsOf(file, baseCluster), filter)).toEqual(names);
});

it.each([
  [[], ['specs']],
  [['route support'], ['route-matrix']],
  [
    ['route direct-alpha', 's'],
    ['route-matrix', 'latency', 'cost', 'specs'],
  ],
])('selecting %j runs the checks %j', (names, checks) => {
  expect(checksOfSpecs(baseCluster, names)).toEqual(checks);
});
