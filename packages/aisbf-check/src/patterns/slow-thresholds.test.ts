import { expect, test } from 'vitest';
import { isMostOfKeptReads } from './slow-thresholds.js';

test.each([
  ['the second of two reads, after the first has opened the connection', 1, 2, true],
  ['most reads of a whole run', 41, 57, true],
  ['a few reads of a starved node', 2, 11, false],
  ['half of the reads after the first', 1, 3, false],
  ['no quick read', 0, 1, false],
  ['no read at all', 0, 0, false],
])('%s: %i quick of %i gives %s', (_, quick, reads, expected) => {
  expect(isMostOfKeptReads(quick, reads)).toBe(expected);
});
