import type { Cluster } from '../../cluster-file/cluster.js';
import type { DifferenceKey } from '../../model/configuration-snapshot.js';

const KEY_FIELDS = ['topic', 'name', 'field', 'from', 'to'] as const;

/** Equal only for the same change of the same thing, so that an acceptance does not cover a later change. */
export const differenceId = (key: DifferenceKey): string => JSON.stringify(KEY_FIELDS.map((field) => key[field] ?? null));

/** Reports remove control characters and break up `##[`, and editors replace typographic quotes. An escape survives all of that. */
const NEEDS_ESCAPE = /[^\x20-\x7e]|#(?=#\[)/g;

const quoted = (text: string): string =>
  JSON.stringify(text).replace(NEEDS_ESCAPE, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`);

/** The entry of `acceptedDifferences` for one difference. */
export function acceptLine(key: DifferenceKey): string {
  const fields = KEY_FIELDS.flatMap((field) => {
    const value = key[field];
    return value === undefined ? [] : `${field}: ${field === 'topic' ? value : quoted(value)}`;
  });
  return `  - { ${fields.join(', ')}, reason: "intended change" }`;
}

/** The lines to paste into a cluster file. They lack the key if the file has entries already, because YAML allows a key only once. */
export function acceptLines(differences: readonly DifferenceKey[], { acceptedDifferences = [] }: Cluster): readonly string[] {
  if (differences.length === 0) return [];
  return [...(acceptedDifferences.length === 0 ? ['acceptedDifferences:'] : []), ...differences.map(acceptLine)];
}
