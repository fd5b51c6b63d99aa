import { distance } from 'fastest-levenshtein';

const sortedLetters = (word: string): string => [...word].sort().join('');

/** Two swapped letters are one typo, not two. */
function countTypos(word: string, other: string): number {
  const edits = distance(word, other);
  return edits === 2 && sortedLetters(word) === sortedLetters(other) ? 1 : edits;
}

/** Returns ` (did you mean X?)` for the closest known word, or an empty text if none is close enough. */
export function didYouMean(written: string, known: Iterable<string>): string {
  const scored = [...known]
    .map((word) => ({ word, distance: countTypos(written.toLowerCase(), word.toLowerCase()) }))
    .filter(({ word, distance }) => distance <= Math.max(1, Math.floor(Math.max(word.length, written.length) / 3)))
    .sort((a, b) => a.distance - b.distance);
  const best = scored[0];
  return best === undefined ? '' : ` (did you mean ${best.word}?)`;
}
