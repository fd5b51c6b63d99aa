import type { CheckContext } from '../../../engine/check.js';
import type { Judging } from '../../../engine/judging.js';
import { probedNodes } from '../../../engine/nodes.js';
import { isSkippedForMissingSetting, needMissing } from '../../../engine/results.js';
import type { CacheResult } from './kind.js';
import { judgeRepeatedChat } from './repeated-chat.js';
import { chatsOfWorkingMembers, lacksChat } from './working-members.js';
import { judgeCacheWriteOnAllNodes, judgeWriteOfMember } from './write.js';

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
    if (entry === undefined) continue;
    const result = yield* judgeRepeatedChat(ctx, { reader, writer, entry });
    return lacksChat(result) ? ((yield* readEntryOfMember(ctx, reader, writer)) ?? result) : result;
  }
  // No other node passed. If all were skipped because the cluster file lacks a setting, the first result names it for the read test too.
  const writeResults = otherNodes.flatMap((writer) => writeTests.get(writer)?.result ?? []);
  const [first] = writeResults;
  if (first !== undefined && writeResults.every(isSkippedForMissingSetting)) return first;
  return needMissing('another writer', `no other node wrote a cache entry that ${reader} could read`);
}

/** Repeats the writer's chat with a member that works on both nodes. Returns undefined if the writer has cached no such chat. */
function* readEntryOfMember(ctx: CheckContext, reader: string, writer: string): Judging<CacheResult | undefined> {
  for (const call of yield* chatsOfWorkingMembers(ctx, reader)) {
    const entry = (yield* judgeWriteOfMember(ctx, writer, call))?.entry;
    if (entry === undefined) continue;
    const result = yield* judgeRepeatedChat(ctx, { reader, writer, entry });
    if (!lacksChat(result)) return result;
  }
  return undefined;
}

/** Returns the other nodes, starting after this one and wrapping around at the end of the list. */
function nodesAfter(ctx: CheckContext, node: string): readonly string[] {
  const nodes = probedNodes(ctx.cluster).map(({ id }) => id);
  const index = nodes.indexOf(node);
  return [...nodes.slice(index + 1), ...nodes.slice(0, index)];
}
