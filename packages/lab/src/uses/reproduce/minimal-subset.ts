async function findAsync<T>(candidates: readonly T[], predicate: (candidate: T) => Promise<boolean>): Promise<T | undefined> {
  for (const candidate of candidates) if (await predicate(candidate)) return candidate;
  return undefined;
}

const without = <T>(items: readonly T[], part: readonly T[]): readonly T[] => items.filter((item) => !part.includes(item));

/**
 * Reduces a list to a sufficient subset from which no single item can be removed. This is delta debugging: `ddmin` of Zeller and
 * Hildebrandt (2002), Simplifying and Isolating Failure-Inducing Input, IEEE Transactions on Software Engineering 28(2).
 *
 * @param isEnough tests whether a subset is sufficient. The full list is assumed to be sufficient.
 */
export async function minimalSubset<T>(items: readonly T[], isEnough: (items: readonly T[]) => Promise<boolean>): Promise<readonly T[]> {
  if (items.length === 0 || (await isEnough([]))) return [];
  let remaining = items;
  let chunkCount = 2;
  while (remaining.length > 1) {
    const size = Math.ceil(remaining.length / chunkCount);
    const chunks = Array.from({ length: Math.ceil(remaining.length / size) }, (_, index) =>
      remaining.slice(index * size, (index + 1) * size),
    );
    // First try to keep a single chunk, and then to remove a single chunk (that is, to keep its complement).
    const chunk = await findAsync(chunks, isEnough);
    // With 2 chunks, each complement is the other chunk and has already been tested.
    const complements = chunk === undefined && chunks.length > 2 ? chunks.map((removed) => without(remaining, removed)) : [];
    const complement = await findAsync(complements, isEnough);
    // If neither worked, the chunks get smaller, until each is a single item.
    if (chunk !== undefined) chunkCount = 2;
    else if (complement !== undefined) chunkCount = Math.max(chunkCount - 1, 2);
    else if (chunkCount >= remaining.length) break;
    else chunkCount = Math.min(chunkCount * 2, remaining.length);
    remaining = chunk ?? complement ?? remaining;
  }
  return remaining;
}
