/** The prefixes of AISBF's keys in Redis, the most used first. */
export interface PrefixProposal {
  readonly cache: readonly string[];
  readonly response: readonly string[];
}

/** Captures the configured prefix of a state key. AISBF always adds `aisbf:` after that prefix (measured in docs/internals/aisbf 5.2). */
const CACHE_KEY = /^(.+?)aisbf:(?:provider_manual_disabled|provider_disabled|adaptive_rate_limiter):/;
/** Captures the configured prefix of a response cache key (measured in docs/internals/aisbf 5.3). */
const RESPONSE_KEY = /^(.+?)endpoint:[^|]*\|model:/;

function prefixesOf(keys: readonly string[], pattern: RegExp): readonly string[] {
  const counts = new Map<string, number>();
  for (const key of keys) {
    const prefix = pattern.exec(key)?.[1];
    if (prefix !== undefined) counts.set(prefix, (counts.get(prefix) ?? 0) + 1);
  }
  return [...counts]
    .sort(([prefixA, countA], [prefixB, countB]) => countB - countA || prefixA.localeCompare(prefixB, 'en'))
    .map(([prefix]) => prefix);
}

/** There may be several prefixes, if environments share one Redis. */
export const proposePrefixes = (keys: readonly string[]): PrefixProposal => ({
  cache: prefixesOf(keys, CACHE_KEY),
  response: prefixesOf(keys, RESPONSE_KEY),
});

/** Explains why the keys do not give one prefix. Returns undefined if they do. */
export function prefixDoubt(purpose: string, found: readonly string[]): string | undefined {
  if (found.length === 0) return `no key in Redis shows the prefix of ${purpose}`;
  return found.length > 1 ? `the prefix of ${purpose} could be "${found.join('" or "')}"` : undefined;
}
