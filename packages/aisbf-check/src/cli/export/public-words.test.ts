import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import { publicWords } from './public-words.js';

test('an export keeps the words of error messages, but not the names in the examples of pages', () => {
  const words = publicWords();
  expect(['insufficient', 'masterdown', 'maxclients', 'bob', 'gamma'].filter((word) => words.has(word))).toEqual([
    'insufficient',
    'masterdown',
    'maxclients',
  ]);
});

// A word that is added here is no longer hidden in anybody's export, so a change of the list must be deliberate.
test('an export keeps the words of 0.1.1, and the second word of last_resort', () => {
  const words = [...publicWords()].sort();
  const digest = createHash('sha256').update(words.join(' ')).digest('hex').slice(0, 16);
  expect({ count: words.length, digest }).toEqual({ count: 2675, digest: '65632aadab2e183c' });
});
