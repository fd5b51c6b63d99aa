import type { RunView } from 'aisbf-check';
import { uniq } from 'es-toolkit';
import type { SpecNode } from '../../topology/spec.js';

/** Numbers the wrong prefixes under which nodes cached responses, if they differ. The prefixes themselves may hold host names. */
export function withPrefixGroups({ cells }: RunView, nodes: readonly SpecNode[]): readonly SpecNode[] {
  const misplaced = cells.filter(({ verdict }) => verdict.code === 'key-elsewhere');
  const prefixOf = new Map(misplaced.map(({ cell, verdict }) => [cell.node, verdict.data['foundUnder']]));
  const prefixes = uniq([...prefixOf.values()]);
  if (prefixes.length < 2) return nodes;
  return nodes.map((node) => (prefixOf.has(node.id) ? { ...node, prefixGroup: prefixes.indexOf(prefixOf.get(node.id)) + 1 } : node));
}
