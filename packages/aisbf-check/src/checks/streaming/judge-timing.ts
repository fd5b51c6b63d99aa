import { omitUndefined } from '../../model/omit-undefined.js';
import type { TestCase } from '../../model/test-case.js';
import type { TestResult } from '../../model/test-result.js';
import type { CheckContext } from '../core/check.js';
import { attempt, type Judging, together } from '../core/judging.js';
import { fail, notApplicable, pass, unknown } from '../core/results.js';
import { fromExistingResponses } from '../core/without-sending.js';
import type { Chat } from '../scenarios/identity-chat.js';
import { routeAndChatOf } from '../scenarios/route-chat.js';
import type { StreamingKind } from './kind.js';
import { streamPairs } from './pairs.js';
import { asStream, longestSpreadByNode, shortestSpreadByNode, streamThroughBalancer } from './streams.js';
import {
  arrivedGradually,
  type Comparison,
  compareBalancer,
  compareNode,
  longestSpreadMs,
  MIN_UNBUFFERED_SPREAD_MS,
  type StreamTiming,
} from './timing.js';

// Detects buffering by comparing "spreads": the time between the first and the last chunk of a stream. A buffered stream has a spread near
// zero. `spreads` maps each node to its spread, and a test case without a node goes through the balancer.

const compare = ({ node }: TestCase, spreads: ReadonlyMap<string, number>, done: readonly StreamTiming[]): Comparison =>
  node === undefined ? compareBalancer(spreads, done) : compareNode(node, spreads, done);

function* comparisonOf(ctx: CheckContext, testCase: TestCase, chat: Chat, done: readonly StreamTiming[]): Judging<Comparison> {
  return compare(testCase, yield* longestSpreadByNode(ctx, chat), done);
}

/** A node is compared with at most this many other nodes. */
const MAX_OTHERS = 2;

/**
 * Returns the nodes to compare suspect streams with: for the balancer those that served them, for a node other nodes.
 * @param spreads for each node, the time between the first and the last chunk of its stream
 */
function referenceNodes({ node }: TestCase, spreads: ReadonlyMap<string, number>, done: readonly StreamTiming[]): readonly string[] {
  const unbuffered = [...spreads].filter(([other, spread]) => other !== node && spread >= MIN_UNBUFFERED_SPREAD_MS).map(([other]) => other);
  if (node !== undefined) return unbuffered.slice(0, MAX_OTHERS);
  const served = new Set(done.map(({ http }) => http.servedBy?.node));
  // If the balancer did not name the node of some stream, any node may have served it.
  return served.has(undefined) ? unbuffered : unbuffered.filter((other) => served.has(other));
}

/** A comparison, with the keys of any confirming streams that were not sent because the run ended first. */
interface ConfirmedComparison extends Comparison {
  readonly notSent?: readonly string[];
}

/** Repeats the comparison with several streams of each reference node, so that no result rests on one sample. Undefined if they did not complete. */
function* confirmComparison(
  ctx: CheckContext,
  testCase: TestCase,
  chat: Chat,
  done: readonly StreamTiming[],
): Judging<ConfirmedComparison | undefined> {
  const others = referenceNodes(testCase, yield* longestSpreadByNode(ctx, chat), done);
  const steady = yield* shortestSpreadByNode(ctx, chat, others);
  if (steady.size === 0) return undefined;
  const spreads = new Map([...steady].map(([node, { spreadMs }]) => [node, spreadMs]));
  return { ...compare(testCase, spreads, done), notSent: [...steady.values()].flatMap(({ notSent }) => notSent) };
}

/** Returns the other routes whose streams can show whether the balancer buffers. Buffering affects all routes alike. */
const conclusiveRoutes = (ctx: CheckContext, { check, route, identity }: TestCase): Judging<readonly string[]> =>
  fromExistingResponses(ctx, function* (readOnlyCtx) {
    const others = streamPairs(ctx).filter((pair) => pair.route !== route || pair.identity !== identity);
    const routes = yield* together(
      others.map(function* (pair): Judging<readonly string[]> {
        const testCase: TestCase = { check, ...pair, entry: 'balancer' };
        const subject = routeAndChatOf(readOnlyCtx, testCase);
        if (subject === undefined) return [];
        const chat = asStream(subject);
        const streams = yield* attempt(streamThroughBalancer(readOnlyCtx, chat));
        if (streams.kind === 'ended' || streams.value.done.length === 0) return [];
        const { elsewhereMs } = yield* comparisonOf(readOnlyCtx, testCase, chat, streams.value.done);
        return elsewhereMs === undefined ? [] : [pair.route];
      }),
    );
    return routes.flat();
  });

/** Judges whether the chunks of completed streams arrived as they were sent, or were buffered. */
export function* judgeTiming(
  ctx: CheckContext,
  testCase: TestCase,
  chat: Chat,
  done: readonly StreamTiming[],
): Judging<TestResult<StreamingKind>> {
  const first = yield* comparisonOf(ctx, testCase, chat, done);
  // `isHeld` means that the streams look buffered. Such a suspicion is confirmed with more streams.
  const confirmed: ConfirmedComparison | undefined = first.isHeld ? yield* confirmComparison(ctx, testCase, chat, done) : first;
  const { elsewhereMs, isHeld, notSent = [] }: ConfirmedComparison = confirmed ?? first;
  const evidence = [...done.map(({ question: request }) => request.key), ...notSent];
  const spreadMs = longestSpreadMs(done);
  const longest = done.find((one) => one.spreadMs === spreadMs);
  const { pieces = 0, firstMs = 0, maxGapMs = 0 } = longest ?? {};
  const servedNode = longest?.http.servedBy?.node;
  const data = {
    tries: done.length,
    pieces,
    firstMs,
    maxGapMs,
    spreadMs,
    ...omitUndefined({ elsewhereMs, servedNode }),
  };
  if (confirmed === undefined)
    return unknown('inconclusive', 'the chunks arrive all at once, and too few other streams completed for a comparison', evidence, {
      ...data,
      because: 'nothing-to-compare-with',
    });
  if (isHeld) {
    const where = testCase.node === undefined ? 'directly from the nodes' : 'from other nodes';
    const reason = `all chunks arrive within ${spreadMs} ms in ${done.length} streams, but over ${elsewhereMs} ms ${where}`;
    return fail('buffered', reason, evidence, data);
  }
  const isBalancerUndecided = testCase.node === undefined && elsewhereMs === undefined && !done.some(arrivedGradually);
  if (isBalancerUndecided) {
    const others = yield* conclusiveRoutes(ctx, testCase);
    if (others.length > 0)
      return pass(`complete and in order; buffering in the balancer is judged by ${others.join(', ')}`, evidence, data);
    const reason = 'the stream also arrives in one chunk directly from the nodes, so buffering cannot be proven';
    return notApplicable('not-declared', reason, evidence, { ...data, because: 'one-piece' });
  }
  return pass(`${pieces} chunks over ${spreadMs} ms, the first after ${firstMs} ms, complete and in order`, evidence, data);
}
