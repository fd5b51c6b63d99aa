import type { Chat } from '../../../engine/chat/identity-chat.js';
import type { CheckContext, Cost } from '../../../engine/check.js';
import { routesOf } from '../../../engine/declared-routes.js';
import { type Judging, observe } from '../../../engine/judging.js';
import { identityOf, isEffectAllowed, probedNodes } from '../../../engine/nodes.js';
import { chatRequest } from '../../../engine/probes/chat.js';
import { asNobody, getRequest, toNode } from '../../../engine/probes/http.js';
import { globLiteral } from '../../../engine/probes/redis.js';
import { PROVIDER_DISABLED_KEY_PREFIX, readOptionally } from './reads.js';

// For every chat, a node reads the provider's on/off switch under the prefix that the node really uses. So if a chat through a node resets
// the idle time of a switch key under an undeclared prefix, that node uses that prefix.

/** A key must be idle for this long to show a reset. Redis counts whole seconds, so a key that was just read may show 1. */
const MIN_IDLE_SECONDS = 2;
/** The time to wait for a recently used key to become idle. */
const IDLE_WAIT_MS = 3000;
/** Each tested node costs one completion. */
const MAX_NODES = 20;

/** An allowance for the requests of one {@link doesChatReadKey}: the chat, the reads of the idle time, and the delayed request that waits. */
const REQUESTS_PER_CHAT = 6;

const nodesToTest = ({ cluster }: CheckContext): readonly string[] =>
  probedNodes(cluster)
    .slice(0, MAX_NODES)
    .map(({ id }) => id);

function findSingleProviderChat(ctx: CheckContext): Chat | undefined {
  if (!isEffectAllowed(ctx, 'spends')) return undefined;
  return routesOf(ctx).flatMap((route) => {
    const model = ctx.contract.parseModel(route.model);
    const identity = route.identities.map((id) => identityOf(ctx.cluster, id)).find((candidate) => candidate?.kind === 'global');
    return model?.kind === 'provider' && identity !== undefined ? { identity, model } : [];
  })[0];
}

/** Returns the maximum cost: a chat for each node, and 1 more to confirm the node that seems to read the key. */
export function strayReaderCost(ctx: CheckContext): Cost {
  const completions = findSingleProviderChat(ctx) === undefined ? 0 : nodesToTest(ctx).length + 1;
  return { requests: REQUESTS_PER_CHAT * completions, completions };
}

/**
 * Returns whether a chat through the node resets the key's idle time, or undefined if the key is never idle or Redis does not report it.
 */
function* doesChatReadKey(ctx: CheckContext, chat: Chat, key: string, node: string, label: string): Judging<boolean | undefined> {
  const to = toNode(node);
  function* readIdleSeconds(when: string): Judging<number | undefined> {
    return (yield* readOptionally({ name: 'idle', key }, `${node} ${label} ${when}`))?.idleSeconds;
  }
  let idleSecondsBefore = yield* readIdleSeconds('before');
  if (idleSecondsBefore !== undefined && idleSecondsBefore <= MIN_IDLE_SECONDS) {
    // Checks cannot sleep, so a harmless request with a delay does the waiting.
    yield* observe(getRequest(ctx, { to, bearer: asNobody, path: ctx.contract.endpoints.root.path, nth: label, pauseMs: IDLE_WAIT_MS }));
    idleSecondsBefore = yield* readIdleSeconds('rested');
  }
  const request = chatRequest(ctx, { to, ...chat, providers: [chat.model.id], nth: label });
  if (request === undefined || idleSecondsBefore === undefined || idleSecondsBefore < MIN_IDLE_SECONDS) return undefined;
  yield* observe(request);
  const idleSecondsAfter = yield* readIdleSeconds('after');
  // A missing second reading counts as no reset.
  return (idleSecondsAfter ?? idleSecondsBefore) < idleSecondsBefore;
}

/**
 * Returns the first node that reads the stray key, with the key's prefix. It searches only if the switch key exists both under an undeclared
 * prefix and under the declared one.
 */
export function* findStrayReader(
  ctx: CheckContext,
  declaredPrefixes: readonly string[],
): Judging<{ readonly faultyNode: string; readonly prefix: string } | undefined> {
  const chat = findSingleProviderChat(ctx);
  if (chat === undefined) return undefined;
  const unprefixedKey = `${PROVIDER_DISABLED_KEY_PREFIX}${chat.model.id}`;
  const scan = yield* readOptionally({ name: 'scan', pattern: `*${globLiteral(unprefixedKey)}` });
  const keys = scan?.keys ?? [];
  const strayKey = keys.find((key) => !declaredPrefixes.some((prefix) => key.startsWith(prefix)));
  const isDeclaredKeyInUse = keys.includes(`${ctx.cluster.redis?.cachePrefix}${unprefixedKey}`);
  if (strayKey === undefined || !isDeclaredKeyInUse) return undefined;
  for (const node of nodesToTest(ctx)) {
    const readsKey = yield* doesChatReadKey(ctx, chat, strayKey, node, 'stray-key');
    // If the idle time cannot be measured, it cannot show anything for the remaining nodes either.
    if (readsKey === undefined) return undefined;
    if (!readsKey) continue;
    // Another environment may read the key at the same moment, but is unlikely to do so twice.
    const readsKeyAgain = yield* doesChatReadKey(ctx, chat, strayKey, node, 'stray-key-again');
    return readsKeyAgain === true ? { faultyNode: node, prefix: strayKey.slice(0, -unprefixedKey.length) } : undefined;
  }
  return undefined;
}
