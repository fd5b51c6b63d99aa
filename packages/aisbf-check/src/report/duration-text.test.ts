import { expect, test } from 'vitest';
import { durationText } from './duration-text.js';

test.each([
  [0, '0 ms'],
  [41.7, '42 ms'],
  [999.6, '1 s'],
  [4_240, '4.2 s'],
  [20_000, '20 s'],
  [59_990, '1 min'],
  [754_000, '12 min 34 s'],
  [3_599_900, '1 hour'],
  [4_800_000, '1 hour 20 min'],
  [86_397_000, '1 day'],
  [183_600_000, '2 days 3 hours'],
])('%d ms reads %s', (ms, text) => expect(durationText(ms)).toBe(text));
