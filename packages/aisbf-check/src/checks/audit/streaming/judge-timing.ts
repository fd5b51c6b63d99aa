import type { Chat } from '../../../engine/chat/identity-chat.js';
import { routeAndChatOf } from '../../../engine/chat/route-chat.js';
import type { CheckContext } from '../../../engine/check.js';
import { attempt, type Judging, together } from '../../../engine/judging.js';
import { notApplicable, pass, unknown } from '../../../engine/results.js';
import { fromExistingResponses } from '../../../engine/without-sending.js';
import { omitUndefined } from '../../../model/omit-undefined.js';
import type { TestCase } from '../../../model/test-case.js';
import type { TestResult } from '../../../model/test-result.js';
import { buffered } from './buffered.js';
import { proveCompression } from './controls.js';
import type { StreamingKind } from './kind.js';
import { streamPairs } from './pairs.js';
import { asStream, longestSpreadByNode, shortestSpreadByNode, streamThroughBalancer } from './streams.js';
import {
  arrivedAtOnce,
  arrivedGradually,
  type Comparison,
  compareBalancer,
  compareNode,
  longestSpreadMs,
  MIN_UNBUFFERED_SPREAD_MS,
  type StreamTiming,
} from './timing.js';

const compare = ({ node }: TestCase, spreadByNode: ReadonlyMap<string, number>, streams: readonly StreamTiming[]): Comparison =>
  node === undefined ? compareBalancer(spreadByNode, streams) : compareNode(node, spreadByNode, streams);

function* comparisonOf(ctx: CheckContext, test: TestCase, chat: Chat, streams: readonly StreamTiming[]): Judging<Comparison> {
  return compare(test, yield* longestSpreadByNode(ctx, chat), streams);
}

const MAX_REFERENCE_NODES = 2;

/**
 * Returns the nodes whose streams serve as a reference. The balancer is compared with the nodes that served its streams. A node is compared
 * with other nodes.
 */
function referenceNodes(
  { node }: TestCase,
  spreadByNode: ReadonlyMap<string, number>,
  streams: readonly StreamTiming[],
): readonly string[] {
  const unbuffered = [...spreadByNode]
    .filter(([other, spread]) => other !== node && spread >= MIN_UNBUFFERED_SPREAD_MS)
    .map(([other]) => other);
  if (node !== undefined) return unbuffered.slice(0, MAX_REFERENCE_NODES);
  const served = new Set(streams.map(({ http }) => http.servedBy?.node));
  // If the balancer did not name the node of some stream, any node may have served it.
  return served.has(undefined) ? unbuffered : unbuffered.filter((other) => served.has(other));
}

/** A comparison, with the keys of any confirming streams that were not sent because the run ended first. */
interface ConfirmedComparison extends Comparison {
  readonly notSent?: readonly string[];
}

/**
 * Repeats the comparison with several streams from each reference node, so that the result does not depend on a single sample.
 * Returns undefined if no reference node completed its streams.
 */
function* confirmComparison(
  ctx: CheckContext,
  test: TestCase,
  chat: Chat,
  streams: readonly StreamTiming[],
): Judging<ConfirmedComparison | undefined> {
  const references = referenceNodes(test, yield* longestSpreadByNode(ctx, chat), streams);
  const shortestByNode = yield* shortestSpreadByNode(ctx, chat, references);
  if (shortestByNode.size === 0) return undefined;
  const spreads = new Map([...shortestByNode].map(([node, { spreadMs }]) => [node, spreadMs]));
  return { ...compare(test, spreads, streams), notSent: [...shortestByNode.values()].flatMap(({ notSent }) => notSent) };
}

/** Returns the other routes whose streams can show whether the balancer buffers. Buffering affects all routes alike. */
const conclusiveRoutes = (ctx: CheckContext, { check, route, identity }: TestCase): Judging<readonly string[]> =>
  fromExistingResponses(ctx, function* (readOnlyCtx) {
    const otherPairs = streamPairs(ctx).filter((pair) => pair.route !== route || pair.identity !== identity);
    const routes = yield* together(
      otherPairs.map(function* (pair): Judging<readonly string[]> {
        const test: TestCase = { check, ...pair, entry: 'balancer' };
        const routeAndChat = routeAndChatOf(readOnlyCtx, test);
        if (routeAndChat === undefined) return [];
        const chat = asStream(routeAndChat);
        const streams = yield* attempt(streamThroughBalancer(readOnlyCtx, chat));
        if (streams.kind === 'ended' || streams.value.done.length === 0) return [];
        const referenceSpreadMs = (yield* comparisonOf(readOnlyCtx, test, chat, streams.value.done)).elsewhereMs;
        return referenceSpreadMs === undefined ? [] : [pair.route];
      }),
    );
    return routes.flat();
  });

/** Judges whether the chunks of completed streams arrived as they were sent, or were buffered. */
export function* judgeTiming(
  ctx: CheckContext,
  test: TestCase,
  chat: Chat,
  streams: readonly StreamTiming[],
): Judging<TestResult<StreamingKind>> {
  const firstComparison = yield* comparisonOf(ctx, test, chat, streams);
  const confirmed: ConfirmedComparison | undefined = firstComparison.isHeld
    ? yield* confirmComparison(ctx, test, chat, streams)
    : firstComparison;
  const { elsewhereMs, isHeld, notSent = [] }: ConfirmedComparison = confirmed ?? firstComparison;
  const evidence = [...streams.map(({ request }) => request.key), ...notSent];
  const spreadMs = longestSpreadMs(streams);
  const longest = streams.find((one) => one.spreadMs === spreadMs);
  const { pieces = 0, firstMs = 0, maxGapMs = 0 } = longest ?? {};
  const servedNode = longest?.http.servedBy?.node;
  const data = {
    tries: streams.length,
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
  const compression = isHeld || streams.every(arrivedAtOnce) ? yield* proveCompression(streams) : undefined;
  if (isHeld || compression !== undefined) return buffered(test, evidence, { ...data, ...compression });
  const isBalancerUndecided = test.node === undefined && elsewhereMs === undefined && !streams.some(arrivedGradually);
  if (isBalancerUndecided) {
    const otherRoutes = yield* conclusiveRoutes(ctx, test);
    if (otherRoutes.length > 0)
      return pass(`complete and in order; buffering in the balancer is judged by ${otherRoutes.join(', ')}`, evidence, data);
    const reason = 'the stream also arrives in one chunk directly from the nodes, so buffering cannot be proven';
    return notApplicable('not-declared', reason, evidence, { ...data, because: 'one-piece' });
  }
  return pass(`${pieces} chunks over ${spreadMs} ms, the first after ${firstMs} ms, complete and in order`, evidence, data);
}
