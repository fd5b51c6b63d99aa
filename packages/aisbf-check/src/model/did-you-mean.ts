import { distance } from 'fastest-levenshtein';

const LETTERS_PER_TYPO = 3;

const sortedLetters = (word: string): string => [...word].sort().join('');

/** Returns the edit distance of two words, except that two swapped letters count as one typo. */
function countTypos(word: string, other: string): number {
  const edits = distance(word, other);
  return edits === 2 && sortedLetters(word) === sortedLetters(other) ? 1 : edits;
}

export function didYouMean(written: string, known: Iterable<string>): string {
  const maxTypos = (word: string): number => Math.max(1, Math.floor(Math.max(word.length, written.length) / LETTERS_PER_TYPO));
  const scored = [...known]
    .map((word) => ({ word, typos: countTypos(written.toLowerCase(), word.toLowerCase()) }))
    .filter(({ word, typos }) => typos <= maxTypos(word))
    .sort((a, b) => a.typos - b.typos);
  const best = scored[0];
  return best === undefined ? '' : ` (did you mean ${best.word}?)`;
}

const MAX_CERTAIN_TYPOS = 2;

/** Whether a word is close enough to a known one to fail a test over it. Long names that share a part are only worth a suggestion. */
export const isTypoOf = (written: string, known: readonly string[]): boolean =>
  known.some((word) => countTypos(written.toLowerCase(), word.toLowerCase()) <= MAX_CERTAIN_TYPOS && didYouMean(written, [word]) !== '');
