import { closest } from 'fastest-levenshtein';
import { LabUsageError } from './errors.js';

export function didYouMean(given: string, candidates: readonly string[]): string {
  return candidates.length === 0 ? '' : ` Did you mean ${closest(given, [...candidates])}?`;
}

/**
 * @param kind the word for an item in the error message, such as `node`
 * @throws LabUsageError that names the nearest id and lists all of them
 */
export function chooseById<T extends { readonly id: string }>(kind: string, id: string, items: readonly T[]): T {
  const found = items.find((item) => item.id === id);
  if (found !== undefined) return found;
  const ids = items.map((item) => item.id);
  throw new LabUsageError(
    `Failed to find the ${kind} ${id}: there is none of that name.${didYouMean(String(id), ids)} Please choose one of ${ids.join(', ')}.`,
  );
}
