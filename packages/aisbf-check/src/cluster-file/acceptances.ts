import type { DifferenceKey } from '../model/configuration-snapshot.js';
import type { Cluster } from './cluster.js';

const KEY_FIELDS = ['node', 'topic', 'name', 'field', 'from', 'to'] as const;

/** The id includes both values (`from` and `to`), so a later change needs a new acceptance. */
export const differenceId = (key: DifferenceKey): string => JSON.stringify(KEY_FIELDS.map((field) => key[field] ?? null));

/**
 * Matches the characters that would be changed on the way from a report into the cluster file, unless they are escaped. Reports remove
 * control characters and break up `##[` (a CI log command). Editors replace typographic quotes.
 */
const NEEDS_ESCAPE = /[^\x20-\x7e]|#(?=#\[)/g;

const quoted = (text: string): string =>
  JSON.stringify(text).replace(NEEDS_ESCAPE, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`);

export function acceptLine(key: DifferenceKey): string {
  const fields = KEY_FIELDS.flatMap((field) => {
    const value = key[field];
    if (value === undefined) return [];
    // A topic is one of a few fixed words, such as `providers`, and needs no quotes.
    return `${field}: ${field === 'topic' ? value : quoted(value)}`;
  });
  return `  - { ${fields.join(', ')}, reason: "intended change" }`;
}

/** Puts the key before these lines, unless the cluster file has entries under it already. */
export const underAcceptKey = (lines: readonly string[], { acceptedDifferences = [] }: Cluster): readonly string[] =>
  lines.length > 0 && acceptedDifferences.length === 0 ? ['acceptedDifferences:', ...lines] : lines;

export const acceptLines = (differences: readonly DifferenceKey[], cluster: Cluster): readonly string[] =>
  underAcceptKey(differences.map(acceptLine), cluster);
