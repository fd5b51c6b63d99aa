import type { CheckContext } from '../../../engine/check.js';
import { type Judging, together, valueOrEarlyResult } from '../../../engine/judging.js';
import { probedNodes } from '../../../engine/nodes.js';
import { withData } from '../../../engine/results.js';
import { nameAsKey, oncePerRun, sharedAcrossCases } from '../../../engine/shared.js';
import type { CacheResult, SharedCacheKind } from './kind.js';
import { judgeRead } from './read.js';
import { judgeRepeatedChat } from './repeated-chat.js';
import { judgeCacheWriteOnAllNodes } from './write.js';

/** The node that caused the cache misses (`faultyNode`), and a sentence with the evidence against it (`otherPairs`). */
type Attribution = Pick<SharedCacheKind['data'], 'faultyNode' | 'otherPairs'>;

/** One read test: the reader repeated a chat that the writer had cached. A pass is a cache hit. */
interface Pair {
  readonly reader: string;
  readonly writer: string;
  readonly result: CacheResult;
}

const isMiss = ({ code }: CacheResult): boolean => code === 'not-served-from-cache';
const involves = ({ reader, writer }: Pair, node: string): boolean => node === reader || node === writer;

/** Runs a node's read test. A cache miss may be caused by the reader or by the writer, so the result also says which, if the run shows it. */
export function* judgeReadAndFindFaultyNode(ctx: CheckContext, node: string): Judging<CacheResult> {
  const result = yield* readTestOf(ctx, node);
  if (!isMiss(result)) return result;
  const attribution = yield* findFaultyNode(ctx);
  return withData(result, attribution ?? {});
}

/** Runs the read test once for each node, and shares its result between all callers, even if the test ended early. */
const readTestOf = sharedAcrossCases(nameAsKey, (ctx, node: string): Judging<CacheResult> => valueOrEarlyResult(judgeRead(ctx, node)));

function* pairOf(ctx: CheckContext, reader: string): Judging<Pair> {
  const result = yield* readTestOf(ctx, reader);
  // Every hit and every miss names its writer, and no other pair is used.
  return { reader, writer: result.data.writer ?? '', result };
}

/** Compares the read tests of all nodes. Without a single hit the whole cache may be broken, so no node is named then. */
const findFaultyNode = oncePerRun(function* (ctx): Judging<Attribution | undefined> {
  const pairs = yield* together(probedNodes(ctx.cluster).map(({ id }) => pairOf(ctx, id)));
  const hits = pairs.filter(({ result }) => result.status === 'pass');
  const [firstMiss, ...otherMisses] = pairs.filter(({ result }) => isMiss(result));
  if (firstMiss === undefined || hits.length === 0) return undefined;
  if (otherMisses.length === 0) return yield* isolateWithThirdNode(ctx, firstMiss, hits);
  return nodeCommonToAllMisses(firstMiss, otherMisses);
});

/**
 * Names the node that takes part in every miss, if there is exactly one.
 *
 * @example `aisbf-1` misses the entry of `aisbf-2`, and `aisbf-2` misses that of `aisbf-3`. The faulty node is `aisbf-2`.
 */
function nodeCommonToAllMisses(firstMiss: Pair, otherMisses: readonly Pair[]): Attribution | undefined {
  const isInAllOtherMisses = (node: string): boolean => otherMisses.every((miss) => involves(miss, node));
  const candidates = [firstMiss.reader, firstMiss.writer].filter(isInAllOtherMisses);
  const faultyNode = candidates.length === 1 ? candidates[0] : undefined;
  if (faultyNode === undefined) return undefined;
  return { faultyNode, otherPairs: `${faultyNode} is involved in every cache miss; the other nodes share their entries` };
}

/**
 * Decides whether the reader or the writer caused a single miss. The reader tries the entry of a third node, which is known to produce hits.
 * The missed entry cannot be tried again, because the miss has overwritten it.
 *
 * @example `aisbf-2` misses the entry of `aisbf-3`, and then tries that of `aisbf-1`. If it misses again, `aisbf-2` is faulty. If it hits,
 * `aisbf-3` is.
 */
function* isolateWithThirdNode(ctx: CheckContext, miss: Pair, hits: readonly Pair[]): Judging<Attribution | undefined> {
  const { reader, writer } = miss;
  const writeTests = yield* judgeCacheWriteOnAllNodes(ctx);
  const thirdNode = hits.find((hit) => !involves(miss, hit.writer))?.writer;
  if (thirdNode === undefined) return undefined;
  // A write test has an `entry` only if it passed. If the reader's write test failed, that test already reports the problem.
  const hasReaderWritten = writeTests.get(reader)?.entry !== undefined;
  const entry = writeTests.get(thirdNode)?.entry;
  if (!hasReaderWritten || entry === undefined) return undefined;
  const retry: CacheResult = yield* valueOrEarlyResult(judgeRepeatedChat(ctx, { reader, writer: thirdNode, entry }));
  if (isMiss(retry)) return { faultyNode: reader, otherPairs: `${reader} also misses an entry of ${thirdNode} that another node serves` };
  if (retry.status === 'pass') return { faultyNode: writer, otherPairs: `${reader} serves an entry written by ${thirdNode}` };
  return undefined;
}
