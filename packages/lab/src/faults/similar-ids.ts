import { intersection, sortBy, words } from 'es-toolkit';
import { distance } from 'fastest-levenshtein';

const MAX_IDS = 5;
/** Two letters that have changed places count as 2 edits. */
const MAX_TYPO_EDITS = 2;
const STEM_LENGTH = 4;

/** `hang`, `hangs` and `hanging` have one stem, and so have `cut` and `cuts`. */
const stemsOf = (id: string): string[] => words(id).map((word) => word.toLowerCase().replace(/s$/, '').slice(0, STEM_LENGTH));

/** Returns the ids that a user may have meant: first those that differ by a typo, then those that share the most words. */
export function similarIds(given: string, items: readonly { readonly id: string }[]): readonly string[] {
  const stems = stemsOf(given);
  const candidates = items
    .map(({ id }) => ({ id, edits: distance(given, id), sharedWords: intersection(stems, stemsOf(id)).length }))
    .filter(({ edits, sharedWords }) => edits <= MAX_TYPO_EDITS || sharedWords > 0);
  const ranked = sortBy(candidates, [({ edits }) => Math.min(edits, MAX_TYPO_EDITS + 1), ({ sharedWords }) => -sharedWords, 'edits']);
  return ranked.slice(0, MAX_IDS).map(({ id }) => id);
}
