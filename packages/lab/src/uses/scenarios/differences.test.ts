import { expect, test } from 'vitest';
import { failureDifferences, findingDifferences, healthyDifferences, type SpecResult } from './differences.js';

const result = (on: string, status: SpecResult['status']): SpecResult => ({ spec: 'chat', on, status, reason: 'got 500' });
const failsOnB = (because: string) => ({ fails: [{ spec: 'chat', on: ['b'], because }] });

test('reports a spec without a result in a healthy lab, but not one marked as skipped', () => {
  expect(healthyDifferences([result('a', 'pass'), result('b', 'skipped-by-spec'), result('c', 'unknown')])).toEqual([
    'expected a pass, but "chat" on c is unknown: got 500',
  ]);
});

test.each([
  ['500', [result('a', 'pass'), result('b', 'fail')], []],
  ['403', [result('b', 'fail')], ['expected a failure with "403", but "chat" on b is fail: got 500']],
  ['', [result('b', 'unknown')], ['expected a failure, but "chat" on b is unknown: got 500']],
  [
    '',
    [result('a', 'fail')],
    ['expected a failure, but "chat" does not run on b', 'expected no failure, but "chat" on a is fail: got 500'],
  ],
])('a failure on b because of "%s" is compared with %j', (because, results, differences) => {
  expect(failureDifferences(failsOnB(because), results)).toEqual(differences);
});

test('the findings must be the stated ones, with the stated fields and exactly the stated suspects', () => {
  const found = { id: 'node-down', symptom: null, layer: 'node', fix: null, culprits: [{ factor: 'node', level: 'b' }] } as const;
  const unexpected = 'unexpected finding { id: node-down, layer: node, suspects: [node b] }';
  expect(findingDifferences([{ layer: 'node', suspects: ['node b'] }], [found])).toEqual([]);
  expect(findingDifferences([{ layer: 'cache', suspects: ['node b'] }], [found])).toEqual([
    'missing finding { layer: cache, suspects: [node b] }',
    unexpected,
  ]);
  expect(findingDifferences([{ suspects: [] }], [found])).toEqual(['missing finding { suspects: [] }', unexpected]);
  expect(findingDifferences([{ suspects: ['node b'] }], [found, found])).toEqual([unexpected]);
});
