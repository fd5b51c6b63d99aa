import stringify from 'fast-json-stable-stringify';
import type { Json } from '../model/test-result.js';

interface Group {
  readonly value: Json;
  readonly nodes: readonly string[];
  /** The number of processes that return this value. Nodes that are known to be one process count once. */
  readonly processes: number;
}

/** The values that all nodes return for one item. Computed once for all test cases of the item. */
export interface Comparison {
  readonly asked: number;
  readonly answered: number;
  readonly processes: number;
  /** The nodes grouped by value, largest group first. */
  readonly groups: readonly Group[];
  readonly groupOf: ReadonlyMap<string, Group>;
}

/** @param processOf maps nodes that are one process to the same name */
export function compareValues(
  values: readonly { readonly node: string; readonly value: Json }[],
  probedCount: number,
  processOf: ReadonlyMap<string, string> = new Map(),
): Comparison {
  const groupsByJson = new Map<string, { readonly value: Json; readonly nodes: string[] }>();
  for (const { node, value } of values) {
    const canonical = stringify(value);
    const group = groupsByJson.get(canonical) ?? { value, nodes: [] };
    group.nodes.push(node);
    groupsByJson.set(canonical, group);
  }
  const groups = [...groupsByJson.values()]
    .map((group): Group => ({ ...group, processes: new Set(group.nodes.map((node) => processOf.get(node) ?? node)).size }))
    .toSorted((a, b) => b.processes - a.processes);
  return {
    asked: probedCount,
    answered: groups.reduce((sum, { nodes }) => sum + nodes.length, 0),
    processes: groups.reduce((sum, group) => sum + group.processes, 0),
    groups,
    groupOf: new Map(groups.flatMap((group) => group.nodes.map((node) => [node, group] as const))),
  };
}
