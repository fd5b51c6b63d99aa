import type { Cluster } from '../../cluster-file/cluster.js';
import type { DifferenceKey } from '../../model/configuration-snapshot.js';

const KEY_FIELDS = ['topic', 'name', 'field', 'from', 'to'] as const;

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

export function acceptLines(differences: readonly DifferenceKey[], { acceptedDifferences = [] }: Cluster): readonly string[] {
  if (differences.length === 0) return [];
  return [...(acceptedDifferences.length === 0 ? ['acceptedDifferences:'] : []), ...differences.map(acceptLine)];
}
