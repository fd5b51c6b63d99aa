import { isEqual } from 'es-toolkit';

const unorderedLists = new WeakSet<readonly unknown[]>();

/** Marks a list of names whose order has no meaning. */
export function unordered(names: readonly string[]): readonly string[] {
  unorderedLists.add(names);
  return names;
}

/** An equality tester for Vitest. It accepts the names of a marked list in any order, and leaves every other comparison to Vitest. */
export function equalsInAnyOrder(left: unknown, right: unknown): true | undefined {
  if (!Array.isArray(left) || !Array.isArray(right)) return undefined;
  const isUnordered = unorderedLists.has(left) || unorderedLists.has(right);
  return isUnordered && isEqual(left.toSorted(), right.toSorted()) ? true : undefined;
}
