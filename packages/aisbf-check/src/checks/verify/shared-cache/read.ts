import type { CheckContext } from '../../../engine/check.js';
import type { Judging } from '../../../engine/judging.js';
import { probedNodes } from '../../../engine/nodes.js';
import { isSkippedForMissingSetting, needMissing } from '../../../engine/results.js';
import type { CacheResult } from './kind.js';
import { judgeRepeatedChat } from './repeated-chat.js';
import { judgeCacheWriteOnAllNodes } from './write.js';

/**
 * Decides whether a node (the reader) serves a response that another node (the writer) has cached. The writer is the next node in the
 * cluster file that passed its write test, so that on a healthy cluster each entry is read by exactly one node.
 *
 * @example `aisbf-1` reads the entry of `aisbf-2`, and `aisbf-3` that of `aisbf-1`. If `aisbf-2` wrote none, `aisbf-1` reads that of `aisbf-3`.
 */
export function* judgeRead(ctx: CheckContext, reader: string): Judging<CacheResult> {
  const writeTests = yield* judgeCacheWriteOnAllNodes(ctx);
  const otherNodes = nodesAfter(ctx, reader);
  for (const writer of otherNodes) {
    // A write test has an `entry` only if it passed.
    const entry = writeTests.get(writer)?.entry;
    if (entry !== undefined) return yield* judgeRepeatedChat(ctx, { reader, writer, entry });
  }
  // No other node passed. If all were skipped because the cluster file lacks a setting, the first result names it for the read test too.
  const writeResults = otherNodes.flatMap((writer) => writeTests.get(writer)?.result ?? []);
  const [first] = writeResults;
  if (first !== undefined && writeResults.every(isSkippedForMissingSetting)) return first;
  return needMissing('another writer', `no other node wrote a cache entry that ${reader} could read`);
}

/** Returns the other nodes, starting after this one and wrapping around at the end of the list. */
function nodesAfter(ctx: CheckContext, node: string): readonly string[] {
  const nodes = probedNodes(ctx.cluster).map(({ id }) => id);
  const index = nodes.indexOf(node);
  return [...nodes.slice(index + 1), ...nodes.slice(0, index)];
}
