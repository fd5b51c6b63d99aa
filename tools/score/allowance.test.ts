import { expect, it } from 'vitest';
import { isAllowed, type Miss } from './allowance.js';

const stalls = { fault: { id: 'mysql-stalls', place: '' } };
const down = (place: string) => ({ fault: { id: 'node-down', place } });
const knownMiss = ['mysql-stalls', 'node-down:aisbf-1', 'nginx-tls'];

it.each<[string, readonly Miss[], number, boolean]>([
  ['known faults and variations', [stalls, down('aisbf-1'), { variation: 'nginx-tls' }, { variation: 'canary', ...stalls }], 0, true],
  ['a known fault at another target', [down('aisbf-2')], 0, false],
  ['a healthy lab', [{}], 0, false],
  ['a known miss and one by chance', [stalls, down('aisbf-2')], 1, true],
  ['two by chance, although no known one occurred', [down('aisbf-2'), {}], 1, false],
])('the allowance for %s', (_, misses, allowMisses, expected) => {
  expect(isAllowed(misses, { knownMiss, allowMisses })).toBe(expected);
});
