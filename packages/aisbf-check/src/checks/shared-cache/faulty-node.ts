import type { TestResult } from '../../model/test-result.js';
import type { CheckContext } from '../core/check.js';
import { type Judging, resultOf, together } from '../core/judging.js';
import { probedNodes } from '../core/nodes.js';
import { withData } from '../core/results.js';
import { byName, shared } from '../core/shared.js';
import type { SharedCacheKind } from './kind.js';
import { allWritten, judgeRead, judgeRepetition } from './read.js';

type Result = TestResult<SharedCacheKind>;
type FaultyEnd = Pick<SharedCacheKind['data'], 'faultyNode' | 'otherPairs'>;

/** A node that repeated another node's chat, and whether it was served from the cache. */
interface Pair {
  readonly reader: string;
  readonly writer: string;
  readonly result: Result;
}

const isMiss = ({ code }: Result): boolean => code === 'not-served-from-cache';

const readBy = shared(byName, (ctx, node: string): Judging<Result> => resultOf(judgeRead(ctx, node)));

function* pairOf(ctx: CheckContext, reader: string): Judging<Pair> {
  const result = yield* readBy(ctx, reader);
  return { reader, writer: result.data.writer ?? '', result };
}

/** Lets the reader try a third node's entry that was served elsewhere. The missed entry cannot be reused, because the miss replaced it. */
function* isolateWithThirdNode(ctx: CheckContext, { reader, writer }: Pair, hits: readonly Pair[]): Judging<FaultyEnd | undefined> {
  const written = yield* allWritten(ctx, undefined);
  const third = hits.find((hit) => ![reader, writer].includes(hit.writer))?.writer ?? '';
  const entry = written.get(third)?.entry;
  // A reader that also writes to the wrong place is already reported by its write test.
  if (entry === undefined || written.get(reader)?.entry === undefined) return undefined;
  const control: Result = yield* resultOf(judgeRepetition(ctx, reader, third, entry));
  if (isMiss(control)) return { faultyNode: reader, otherPairs: `${reader} also misses an entry of ${third} that another node serves` };
  return control.status === 'pass' ? { faultyNode: writer, otherPairs: `${reader} serves an entry of ${third}` } : undefined;
}

/** Finds the one node that explains all cache misses, or returns undefined if there is no such node. */
const findFaultyNode = shared(
  () => '',
  function* (ctx, _: undefined): Judging<FaultyEnd | undefined> {
    const pairs = yield* together(probedNodes(ctx.cluster).map(({ id }) => pairOf(ctx, id)));
    const hits = pairs.filter(({ result }) => result.status === 'pass');
    const [miss, ...otherMisses] = pairs.filter(({ result }) => isMiss(result));
    if (miss === undefined || hits.length === 0) return undefined;
    if (otherMisses.length === 0) return yield* isolateWithThirdNode(ctx, miss, hits);
    const [faultyNode, another] = [miss.reader, miss.writer].filter((node) =>
      otherMisses.every(({ reader, writer }) => [reader, writer].includes(node)),
    );
    if (faultyNode === undefined || another !== undefined) return undefined;
    return { faultyNode, otherPairs: `${faultyNode} takes part in every miss; the other nodes share their entries` };
  },
);

/** Judges whether a node reads from the shared cache. A miss may be caused by the reader or the writer, and the other pairs show which. */
export function* judgeReadAndWriter(ctx: CheckContext, node: string): Judging<Result> {
  const result = yield* readBy(ctx, node);
  return isMiss(result) ? withData(result, (yield* findFaultyNode(ctx, undefined)) ?? {}) : result;
}
