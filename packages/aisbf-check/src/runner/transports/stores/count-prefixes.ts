/** Keys under no listed prefix are counted in at most this many groups. */
const MAX_GROUPS = 200;
const OVERFLOW_GROUP = '(other)';

/** Returns the group of a key: `a:b:` for `a:b:c`, `a:` for `a:b`, and the key itself if it has no colon. */
function groupOf(key: string): string {
  const [first, second, ...more] = key.split(':');
  if (second === undefined) return key;
  return more.length > 0 ? `${first}:${second}:` : `${first}:`;
}

export interface CountedKeys {
  readonly counts: Readonly<Record<string, number>>;
  /** The number of keys that `counts` omits, because they match neither a listed prefix nor the pattern `wanted`. */
  readonly others: number;
}

/**
 * Counts Redis keys by the longest listed prefix that matches. Other keys are grouped by their first segments.
 *
 * @param wanted if given, a key without a listed prefix is grouped only if it matches this pattern
 */
export function countByPrefix(keys: Iterable<string>, prefixes: readonly string[], wanted?: RegExp): CountedKeys {
  let omittedCount = 0;
  const longestFirst = [...prefixes].sort((a, b) => b.length - a.length);
  const counts = new Map(prefixes.map((prefix) => [prefix, 0]));
  for (const key of keys) {
    const listedPrefix = longestFirst.find((prefix) => key.startsWith(prefix));
    if (listedPrefix === undefined && wanted?.test(key) === false) {
      omittedCount += 1;
      continue;
    }
    const group = listedPrefix ?? groupOf(key);
    const hasRoom = counts.size < prefixes.length + MAX_GROUPS;
    const name = counts.has(group) || hasRoom ? group : OVERFLOW_GROUP;
    counts.set(name, (counts.get(name) ?? 0) + 1);
  }
  return { counts: Object.fromEntries(counts), others: omittedCount };
}
