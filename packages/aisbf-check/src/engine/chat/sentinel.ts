import type { ModelRef } from '../../contracts/contract.js';
import type { CheckContext } from '../check.js';
import { AMBIGUOUS_FAILURES } from '../guard/unknown-provider-guard.js';
import { end, type Judging, observe } from '../judging.js';
import { probedNodes } from '../nodes.js';
import { modelName } from '../probes/chat.js';
import { globLiteral, redisRequest } from '../probes/redis.js';
import { notEvaluated } from '../results.js';
import type { ChatAttempt } from './chat-endpoints.js';

/** Returns the order in which nodes get a chat. Each route starts at a different node, so that first failures do not all land on one node. */
function nodesInTurn(ctx: CheckContext, model: ModelRef): readonly string[] {
  const nodes = probedNodes(ctx.cluster).map(({ id }) => id);
  const routeModels = ctx.cluster.routes.map((route) => ctx.contract.parseModel(route.model));
  const routeIndex = routeModels.findIndex((one) => one !== undefined && modelName(one) === modelName(model));
  const start = Math.max(0, routeIndex) % Math.max(1, nodes.length);
  return [...nodes.slice(start), ...nodes.slice(0, start)];
}

/** Whether the next node must act as the sentinel, because the failure may lie with this node and not with a provider. */
function* needsNextSentinel({ question, meaning }: ChatAttempt): Judging<boolean> {
  if (meaning === undefined) return (yield* observe(question)).outcome.kind === 'unanswered';
  return !meaning.reachedProvider || AMBIGUOUS_FAILURES.has(meaning.code);
}

/** Scans Redis for the keys of cooldowns. The result is undefined if Redis is not declared, or does not respond. */
function* scanCooldowns({ cluster }: CheckContext, group: string, when: 'before' | 'after') {
  if (cluster.redis === undefined) return undefined;
  const scan = redisRequest({ name: 'scan', pattern: `${globLiteral(cluster.redis.cachePrefix)}*provider_disabled:*` }, `${when} ${group}`);
  const { outcome } = yield* observe(scan);
  return outcome.kind === 'answered' && outcome.answer.kind === 'redis'
    ? { keys: outcome.answer.keys ?? [], evidence: [scan.key] }
    : undefined;
}

export interface UnknownProvidersChat {
  readonly model: ModelRef;
  readonly group: string;
  send(node: string): Judging<ChatAttempt | undefined>;
}

/** Ends the test case if a provider went into cooldown since the first chat. A cooldown reveals a failed provider even after a status 200. */
function* requireNoCooldown(ctx: CheckContext, group: string): Judging<void> {
  const before = yield* scanCooldowns(ctx, group, 'before');
  const after = yield* scanCooldowns(ctx, group, 'after');
  const disabled = before && after?.keys.find((key) => !before.keys.includes(key));
  if (after === undefined || disabled === undefined) return;
  const reason = `the first request put a provider into cooldown (${disabled}), so ${group} was called on no other node`;
  end(notEvaluated('withheld', reason, after.evidence, { because: 'would-trip-cooldown' }));
}

/**
 * Waits until a chat with unknown providers may be sent to a node. One node, the sentinel, gets the chat first, so that a failing provider is
 * not called through every node. If the sentinel itself fails, the next node takes over. If Redis is declared, the cooldown keys are
 * compared before and after. The runner stops the remaining chats if a provider fails.
 *
 * @param node undefined for the balancer, which comes after all nodes
 * @returns the last chat that was sent to a sentinel, if any
 */
export function* waitForSentinel(ctx: CheckContext, chat: UnknownProvidersChat, node?: string): Judging<ChatAttempt | undefined> {
  // This scan records the state before the first chat. An equal request is sent only once, so `requireNoCooldown` later gets this response.
  yield* scanCooldowns(ctx, chat.group, 'before');
  let last: ChatAttempt | undefined;
  for (const sentinel of nodesInTurn(ctx, chat.model)) {
    if (sentinel === node) return last;
    const sent = yield* chat.send(sentinel);
    last = sent ?? last;
    if (sent !== undefined && !(yield* needsNextSentinel(sent))) break;
  }
  yield* requireNoCooldown(ctx, chat.group);
  return last;
}
