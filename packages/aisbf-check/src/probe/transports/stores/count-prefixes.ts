/** Keys under no listed prefix are counted in at most this many groups. */
const MAX_GROUPS = 200;
const OVERFLOW_GROUP = '(other)';

/** Returns the first 2 segments of a key with the closing colon, or fewer for a short key. */
function groupOf(key: string): string {
  const [first, second, ...more] = key.split(':');
  if (second === undefined) return key;
  return more.length > 0 ? `${first}:${second}:` : `${first}:`;
}

export interface CountedKeys {
  readonly counts: Readonly<Record<string, number>>;
  /** The number of keys that are under no listed prefix and do not match `wanted`. */
  readonly others: number;
}

/**
 * Counts Redis keys by the longest listed prefix that matches. Other keys are grouped by their first segments.
 *
 * @param wanted the pattern that those other keys must match to be grouped; by default all are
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
    const group = listed ?? groupOf(key);
    const name = counts.has(group) || counts.size < prefixes.length + MAX_GROUPS ? group : OVERFLOW_GROUP;
    counts.set(name, (counts.get(name) ?? 0) + 1);
  }
  return { counts: Object.fromEntries(counts), others };
}
