import { readCountBeforeChat, splitOffSharedReadCost } from '../../../engine/chat/chat-cases.js';
import { type Check, type CheckContext, defineCheck } from '../../../engine/check.js';
import { chatsFor } from '../../../engine/cost-parts.js';
import { missingSettingReason } from '../../../engine/declare.js';
import { routesOf } from '../../../engine/declared-routes.js';
import { isEffectAllowed, probedNodes } from '../../../engine/nodes.js';
import { spendsNotAllowed } from '../../../engine/results.js';
import { SPEC_STREAMS, streamingSpecs, testsSpecStreams } from '../../../engine/streaming-specs.js';
import { ifSpending } from '../../cost-estimates.js';
import { judgeStreams } from './judge-streams.js';
import type { StreamingKind } from './kind.js';
import { streamPairs } from './pairs.js';
import { judgeSpecStreams, MAX_CONFIRMING_STREAMS } from './spec-streams.js';
import { MAX_TRIES } from './streams.js';

const CHECK = 'streaming';
/** A rotation is assumed to have at most this many providers. Each provider is tested with a direct chat before the rotation is streamed. */
const MAX_PROVIDERS_PER_ROTATION = 16;

const hasSpecStreams = (ctx: CheckContext): boolean => isEffectAllowed(ctx, 'spends') && streamingSpecs(ctx.cluster).length > 0;

export const streaming: Check<StreamingKind> = defineCheck({
  id: CHECK,
  title: 'streams arrive complete, in order and unbuffered from every declared address',
  layer: 'route',
  severity: 'error',
  version: 1,
  stage: () => 'audit',
  usualCost: ifSpending((test) => (testsSpecStreams(test) ? [] : [chatsFor('streams arrive whole and unbuffered', 1)])),
  notApplicable(ctx) {
    if (probedNodes(ctx.cluster).length === 0) return 'every node is drained';
    return streamPairs(ctx).length === 0 && !hasSpecStreams(ctx)
      ? missingSettingReason('streaming', 'needs a route or spec that streams')
      : undefined;
  },
  needs: () => [['spends']],
  cells(ctx) {
    const pairs = [...streamPairs(ctx).map((pair) => ({ check: CHECK, ...pair })), ...(hasSpecStreams(ctx) ? [SPEC_STREAMS] : [])];
    const direct = probedNodes(ctx.cluster).flatMap(({ id }) => pairs.map((pair) => ({ ...pair, node: id, entry: 'direct' as const })));
    return ctx.cluster.entry === undefined ? direct : [...direct, ...pairs.map((pair) => ({ ...pair, entry: 'balancer' as const }))];
  },
  worstCase(test, ctx) {
    if (!isEffectAllowed(ctx, 'spends')) return { requests: 0, completions: 0 };
    if (testsSpecStreams(test)) return { requests: MAX_CONFIRMING_STREAMS, completions: MAX_CONFIRMING_STREAMS };
    const route = routesOf(ctx).find(({ id }) => id === test.route);
    const modelKind = ctx.contract.parseModel(route?.model ?? '')?.kind;
    const isThroughBalancer = test.node === undefined;
    // A stream through the balancer is first sent to every node.
    const nodeCount = isThroughBalancer ? probedNodes(ctx.cluster).length : 1;
    const directChats = modelKind === 'provider' ? 1 : MAX_PROVIDERS_PER_ROTATION;
    // Each node gets the direct chats and 1 stream.
    const chatsPerNode = directChats + 1;
    // A stream is sent up to `MAX_TRIES` times. The first try on a node is already part of `chatsPerNode`.
    const furtherStreams = isThroughBalancer ? MAX_TRIES : MAX_TRIES - 1;
    const uncompressedControls = MAX_TRIES;
    const completions = chatsPerNode * nodeCount + furtherStreams + uncompressedControls;
    return { requests: completions + probedNodes(ctx.cluster).length * readCountBeforeChat(ctx), completions };
  },
  worstCaseParts(test, ctx) {
    const cost = streaming.worstCase(test, ctx);
    return testsSpecStreams(test) ? [cost] : splitOffSharedReadCost(cost, test, ctx);
  },
  *judge(test, ctx) {
    if (testsSpecStreams(test)) return yield* judgeSpecStreams(ctx, test);
    return isEffectAllowed(ctx, 'spends') ? yield* judgeStreams(ctx, test) : spendsNotAllowed('a stream is a chat');
  },
});
