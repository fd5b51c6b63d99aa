import { omitUndefined } from '../../model/omit-undefined.js';
import type { TestCase } from '../../model/test-case.js';
import type { TestResult } from '../../model/test-result.js';
import type { CheckContext } from '../core/check.js';
import { attempt, type Judging, together } from '../core/judging.js';
import { fail, notApplicable, pass, unknown } from '../core/results.js';
import { withoutSending } from '../core/without-sending.js';
import type { Chat } from '../scenarios/identity-chat.js';
import { subjectOf } from '../scenarios/route-chat.js';
import type { StreamingKind } from './kind.js';
import { streamPairs } from './pairs.js';
import { asStream, balancerStreams, spreadsOn, steadySpreadsOn } from './streams.js';
import { type Comparison, compareBalancer, compareNode, FLAT_MS, isSpread, longestOf, type Streamed } from './timing.js';

const compare = ({ node }: TestCase, spreads: ReadonlyMap<string, number>, done: readonly Streamed[]): Comparison =>
  node === undefined ? compareBalancer(spreads, done) : compareNode(node, spreads, done);

function* comparisonOf(ctx: CheckContext, testCase: TestCase, chat: Chat, done: readonly Streamed[]): Judging<Comparison> {
  return compare(testCase, yield* spreadsOn(ctx, chat), done);
}

/** So many other nodes are enough to compare a node with. */
const MAX_OTHERS = 2;

/** Nodes whose streams tell whether those that came at once were held back: the ones that served them, or others that stream over time. */
function toCompareWith({ node }: TestCase, spreads: ReadonlyMap<string, number>, done: readonly Streamed[]): readonly string[] {
  const overTime = [...spreads].flatMap(([other, spread]) => (other !== node && spread >= FLAT_MS ? [other] : []));
  if (node !== undefined) return overTime.slice(0, MAX_OTHERS);
  const served = new Set(done.map(({ http }) => http.servedBy?.node));
  return served.has(undefined) ? overTime : overTime.filter((other) => served.has(other));
}

/** A comparison, and the streams that would have confirmed it but were not sent: a run that was cut off before them proves nothing. */
interface Compared extends Comparison {
  readonly notSent?: readonly string[];
}

/** Compares once more, with as many streams of the others: no result on timing rests on one of them. Undefined where they were not to be had. */
function* comparedAgain(ctx: CheckContext, testCase: TestCase, chat: Chat, done: readonly Streamed[]): Judging<Compared | undefined> {
  const others = toCompareWith(testCase, yield* spreadsOn(ctx, chat), done);
  const steady = yield* steadySpreadsOn(ctx, chat, others);
  if (steady.size === 0) return undefined;
  const spreads = new Map([...steady].map(([node, { spreadMs }]) => [node, spreadMs]));
  return { ...compare(testCase, spreads, done), notSent: [...steady.values()].flatMap(({ notSent }) => notSent) };
}

/** Other routes whose streams do show whether the balancer holds them back: it is one thing for all. */
const tellingRoutes = (ctx: CheckContext, { check, route, identity }: TestCase): Judging<readonly string[]> =>
  withoutSending(ctx, function* (look) {
    const others = streamPairs(ctx).filter((pair) => pair.route !== route || pair.identity !== identity);
    const telling = yield* together(
      others.map(function* (pair): Judging<readonly string[]> {
        const testCase: TestCase = { check, ...pair, entry: 'balancer' };
        const subject = subjectOf(look, testCase);
        if (subject === undefined) return [];
        const chat = asStream(subject);
        const streams = yield* attempt(balancerStreams(look, chat));
        if (streams.kind === 'ended' || streams.value.done.length === 0) return [];
        return (yield* comparisonOf(look, testCase, chat, streams.value.done)).elsewhereMs === undefined ? [] : [pair.route];
      }),
    );
    return telling.flat();
  });

/** Whether streams that completed came as they were sent, or were held back. */
export function* judgeTiming(
  ctx: CheckContext,
  testCase: TestCase,
  chat: Chat,
  done: readonly Streamed[],
): Judging<TestResult<StreamingKind>> {
  const first = yield* comparisonOf(ctx, testCase, chat, done);
  const again: Compared | undefined = first.isHeld ? yield* comparedAgain(ctx, testCase, chat, done) : first;
  const { elsewhereMs, isHeld, notSent = [] }: Compared = again ?? first;
  const evidence = [...done.map(({ question: request }) => request.key), ...notSent];
  const spreadMs = longestOf(done);
  const best = done.find((one) => one.spreadMs === spreadMs);
  const { pieces = 0, firstMs = 0, maxGapMs = 0 } = best ?? {};
  const servedNode = best?.http.servedBy?.node;
  const data = {
    tries: done.length,
    pieces,
    firstMs,
    maxGapMs,
    spreadMs,
    ...omitUndefined({ elsewhereMs, servedNode }),
  };
  if (again === undefined)
    return unknown('inconclusive', 'its pieces come at once, and too few streams from elsewhere completed to compare them with', evidence, {
      ...data,
      because: 'nothing-to-compare-with',
    });
  if (isHeld) {
    const where = testCase.node === undefined ? 'directly' : 'from other nodes';
    const reason = `its pieces come within ${spreadMs} ms in ${done.length} streams, ${where} over ${elsewhereMs} ms`;
    return fail('buffered', reason, evidence, data);
  }
  if (testCase.node === undefined && elsewhereMs === undefined && !done.some(isSpread)) {
    const others = yield* tellingRoutes(ctx, testCase);
    if (others.length > 0)
      return pass(`complete and in order; buffering in the balancer is judged by ${others.join(', ')}`, evidence, data);
    const reason = 'directly the stream arrives in one piece too, so buffering cannot be proven';
    return notApplicable('not-declared', reason, evidence, { ...data, because: 'one-piece' });
  }
  return pass(`${pieces} pieces over ${spreadMs} ms, the first after ${firstMs} ms, complete and in order`, evidence, data);
}
