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
