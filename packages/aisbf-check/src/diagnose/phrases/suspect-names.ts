import type { Suspect } from '../../model/finding.js';

/** The balancer is omitted if there are other suspects, because the texts of such findings mention the balancer themselves. */
export function suspectNames(suspects: readonly Suspect[]): readonly string[] {
  const isBalancer = ({ factor }: Suspect): boolean => factor === 'entry';
  const withoutBalancer = suspects.filter((suspect) => !isBalancer(suspect));
  return (withoutBalancer.length === 0 ? suspects : withoutBalancer).map(({ level }) => level);
}

/** Joins names for a title: `a, b and c`, or `a and 3 others`. */
export const joinNamesShort = (names: readonly string[]): string =>
  names.length <= 3 ? joinAllNames(names) : `${names[0]} and ${names.length - 1} others`;

/** Joins all names: `a, b and c`. It avoids `Intl.ListFormat`, whose locale data takes 50 ms to load, a sixth of a whole command. */
export const joinAllNames = (names: readonly string[]): string =>
  names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;

const MAX_LISTED_NAMES = 4;

/** Returns a line of evidence such as `LABEL: a, b, c, d and 9 more`, or none for an empty list. */
export function listFact(label: string, names: readonly string[]): readonly string[] {
  if (names.length === 0) return [];
  const more = names.length > MAX_LISTED_NAMES ? ` and ${names.length - MAX_LISTED_NAMES} more` : '';
  return [`${label}: ${names.slice(0, MAX_LISTED_NAMES).join(', ')}${more}`];
}
