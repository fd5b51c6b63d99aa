import type { RunView } from 'aisbf-check/runs';
import { uniq } from 'es-toolkit';
import type { SpecNode } from '../../topology/spec.js';

/**
 * Describes the wrong prefixes under which nodes cached responses: where they lie, and with a number if they differ.
 * The prefixes themselves may hold host names.
 */
export function withPrefixGroups({ cases, ctx }: RunView, nodes: readonly SpecNode[]): readonly SpecNode[] {
  const misplaced = cases.filter(({ result }) => result.code === 'key-elsewhere');
  const prefixOf = new Map(misplaced.map(({ test, result }) => [test.node, result.data['foundUnder']]));
  const prefixes = uniq([...prefixOf.values()]);
  const cachePrefix = ctx.cluster.redis?.cachePrefix;
  return nodes.map((node) => {
    const prefix = prefixOf.get(node.id);
    if (typeof prefix !== 'string') return node;
    const isBelowCachePrefix = cachePrefix !== undefined && prefix.startsWith(cachePrefix);
    return { ...node, isBelowCachePrefix, ...(prefixes.length > 1 && { prefixGroup: prefixes.indexOf(prefix) + 1 }) };
  });
}
