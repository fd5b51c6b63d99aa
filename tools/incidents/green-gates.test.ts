import { expect, test } from 'vitest';
import { unmetByGate } from './green-gates.js';

test.for([
  ['node-down', [0, 2, 70, undefined]],
  ['provider-slow', [2, 70, undefined]],
] as const)('after %s, a gate with one of the exit codes %j is a miss', ([fault, misses]) => {
  expect([0, 1, 2, 70, undefined].filter((exitCode) => unmetByGate(fault, exitCode).length > 0)).toEqual(misses);
});
