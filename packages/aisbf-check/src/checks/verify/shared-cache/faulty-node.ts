import type { CheckContext } from '../../../engine/check.js';
import { type Judging, together, valueOrEarlyResult } from '../../../engine/judging.js';
import { probedNodes } from '../../../engine/nodes.js';
import { withData } from '../../../engine/results.js';
import { nameAsKey, sharedAcrossCases } from '../../../engine/shared.js';
import type { TestResult } from '../../../model/test-result.js';
import type { SharedCacheKind } from './kind.js';
import { judgeCacheWriteOnAllNodes, judgeRead, judgeRepetition } from './read.js';

type Result = TestResult<SharedCacheKind>;
type Attribution = Pick<SharedCacheKind['data'], 'faultyNode' | 'otherPairs'>;

/** A node that repeated another node's chat, and whether it was served from the cache. */
interface Pair {
  readonly reader: string;
  readonly writer: string;
  readonly result: Result;
}

const isMiss = ({ code }: Result): boolean => code === 'not-served-from-cache';

const readTestOf = sharedAcrossCases(nameAsKey, (ctx, node: string): Judging<Result> => valueOrEarlyResult(judgeRead(ctx, node)));

function* pairOf(ctx: CheckContext, reader: string): Judging<Pair> {
  const result = yield* readTestOf(ctx, reader);
  return { reader, writer: result.data.writer ?? '', result };
}

/**
 * Decides whether the reader or the writer caused a single miss. The reader tries the entry of a third node, which is known to produce hits.
 * The missed entry cannot be tried again, because the miss has overwritten it.
 */
function* isolateWithThirdNode(ctx: CheckContext, { reader, writer }: Pair, hits: readonly Pair[]): Judging<Attribution | undefined> {
  const writeResults = yield* judgeCacheWriteOnAllNodes(ctx, undefined);
  const thirdNode = hits.find((hit) => ![reader, writer].includes(hit.writer))?.writer;
  if (thirdNode === undefined) return undefined;
  const entry = writeResults.get(thirdNode)?.entry;
  // A reader that also writes to the wrong place is already reported by its write test.
  if (entry === undefined || writeResults.get(reader)?.entry === undefined) return undefined;
  const retry: Result = yield* valueOrEarlyResult(judgeRepetition(ctx, reader, thirdNode, entry));
  if (isMiss(retry)) return { faultyNode: reader, otherPairs: `${reader} also misses an entry of ${thirdNode} that another node serves` };
  return retry.status === 'pass' ? { faultyNode: writer, otherPairs: `${reader} serves an entry written by ${thirdNode}` } : undefined;
}

const findFaultyNode = sharedAcrossCases(
  () => '',
  function* (ctx, _: undefined): Judging<Attribution | undefined> {
    const pairs = yield* together(probedNodes(ctx.cluster).map(({ id }) => pairOf(ctx, id)));
    const hits = pairs.filter(({ result }) => result.status === 'pass');
    const [miss, ...otherMisses] = pairs.filter(({ result }) => isMiss(result));
    if (miss === undefined || hits.length === 0) return undefined;
    if (otherMisses.length === 0) return yield* isolateWithThirdNode(ctx, miss, hits);
    // Exactly one of the two nodes of the first miss must take part in all other misses.
    const [faultyNode, secondCandidate] = [miss.reader, miss.writer].filter((node) =>
      otherMisses.every(({ reader, writer }) => [reader, writer].includes(node)),
    );
    if (faultyNode === undefined || secondCandidate !== undefined) return undefined;
    return { faultyNode, otherPairs: `${faultyNode} is involved in every cache miss; the other nodes share their entries` };
  },
);

/** A miss may be caused by the reader or the writer, and the other pairs show which. */
export function* judgeReadAndWriter(ctx: CheckContext, node: string): Judging<Result> {
  const result = yield* readTestOf(ctx, node);
  if (!isMiss(result)) return result;
  const attribution = yield* findFaultyNode(ctx, undefined);
  return withData(result, attribution ?? {});
}
