/** Most groups of keys under no listed prefix that are told apart. */
const MAX_GROUPS = 200;
const THE_REST = '(other)';

/** First two segments of a key, with the colon that ends them; a key of fewer segments is its own group. */
function groupOf(key: string): string {
  const [first, second, ...more] = key.split(':');
  if (second === undefined) return key;
  return more.length > 0 ? `${first}:${second}:` : `${first}:`;
}

export interface CountedKeys {
  readonly counts: Readonly<Record<string, number>>;
  /** Keys under no listed prefix that are not looked for. */
  readonly others: number;
}

/**
 * How many of the keys lie under each listed prefix (the longest that fits), and by group where none fits.
 *
 * @param wanted what keys under no listed prefix must look like to be counted by group; left out: all are
 */
export function countByPrefix(keys: Iterable<string>, prefixes: readonly string[], wanted?: RegExp): CountedKeys {
  let others = 0;
  const longestFirst = [...prefixes].sort((a, b) => b.length - a.length);
  const counts = new Map(prefixes.map((prefix) => [prefix, 0]));
  for (const key of keys) {
    const listed = longestFirst.find((prefix) => key.startsWith(prefix));
    if (listed === undefined && wanted?.test(key) === false) {
      others += 1;
      continue;
    }
    const own = listed ?? groupOf(key);
    const name = counts.has(own) || counts.size < prefixes.length + MAX_GROUPS ? own : THE_REST;
    counts.set(name, (counts.get(name) ?? 0) + 1);
  }
  return { counts: Object.fromEntries(counts), others };
}
