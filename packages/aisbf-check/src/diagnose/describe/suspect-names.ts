import type { Suspect } from '../../model/finding.js';

/** How texts call the suspects. There is one balancer, which the texts name themselves where something else is suspected with it. */
export function suspectNames(suspects: readonly Suspect[]): readonly string[] {
  const others = suspects.filter(({ factor }) => factor !== 'entry');
  return (others.length === 0 ? suspects : others).map(({ level }) => level);
}

/** Names for a title: two at most, then a count. */
export function briefly([first = '', second, ...more]: readonly string[]): string {
  if (second === undefined) return first;
  return more.length === 0 ? `${first} and ${second}` : `${first} and ${more.length + 1} others`;
}

/** All names: `a, b and c`. Not by `Intl.ListFormat`: to load the language takes 50 ms, a sixth of a whole command. */
export const inFull = (names: readonly string[]): string =>
  names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;
