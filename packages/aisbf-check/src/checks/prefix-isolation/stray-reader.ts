import type { CheckContext, Cost } from '../core/check.js';
import { type Judging, observe } from '../core/judging.js';
import { allowed, identityOf, probedNodes } from '../core/nodes.js';
import { chatRequest } from '../probes/chat.js';
import { asNobody, getRequest, toNode } from '../probes/http.js';
import { globLiteral } from '../probes/redis.js';
import type { Chat } from '../scenarios/identity-chat.js';
import { PROVIDER_SWITCH_KEY, readOptionally } from './reads.js';

/** Redis counts idle time in whole seconds, so a key that was just read may show 1. */
const MIN_IDLE_SECONDS = 2;
const IDLE_WAIT_MS = 3000;
/** Each tested node costs one completion. */
const MAX_NODES = 20;

const candidates = ({ cluster }: CheckContext): readonly string[] =>
  probedNodes(cluster)
    .slice(0, MAX_NODES)
    .map(({ id }) => id);

/** Returns a declared chat in which a global token calls a provider directly. */
function directChat(ctx: CheckContext): Chat | undefined {
  if (!allowed(ctx, 'spends')) return undefined;
  return ctx.cluster.routes.flatMap((route) => {
    const model = ctx.contract.parseModel(route.model);
    const identity = route.identities.map((id) => identityOf(ctx.cluster, id)).find((one) => one?.kind === 'global');
    return model?.kind === 'provider' && identity !== undefined ? { identity, model } : [];
  })[0];
}

export function strayReaderCost(ctx: CheckContext): Cost {
  const completions = directChat(ctx) === undefined ? 0 : candidates(ctx).length + 1;
  return { requests: 6 * completions, completions };
}

/** Returns whether a chat through the node resets the key's idle time. Returns undefined if the key is never idle or Redis does not report it. */
function* chatTouchesKey(ctx: CheckContext, chat: Chat, key: string, node: string, nth: string): Judging<boolean | undefined> {
  const to = toNode(node);
  function* readIdleSeconds(when: string): Judging<number | undefined> {
    return (yield* readOptionally({ name: 'idle', key }, `${node} ${nth} ${when}`))?.idleSeconds;
  }
  let before = yield* readIdleSeconds('before');
  if (before !== undefined && before <= MIN_IDLE_SECONDS) {
    yield* observe(getRequest(ctx, { to, bearer: asNobody, path: ctx.contract.endpoints.root.path, nth, pauseMs: IDLE_WAIT_MS }));
    before = yield* readIdleSeconds('rested');
  }
  const request = chatRequest(ctx, { to, ...chat, providers: [chat.model.id], nth });
  if (request === undefined || before === undefined || before < MIN_IDLE_SECONDS) return undefined;
  yield* observe(request);
  return ((yield* readIdleSeconds('after')) ?? before) < before;
}

/**
 * Finds a node of this cluster that reads provider state under an undeclared prefix while the declared one is also in use. It sends a chat
 * through each node and watches the idle time of the stray key in Redis.
 */
export function* findStrayReader(
  ctx: CheckContext,
  declared: readonly string[],
): Judging<{ readonly faultyNode: string; readonly prefix: string } | undefined> {
  const chat = directChat(ctx);
  if (chat === undefined) return undefined;
  const name = `${PROVIDER_SWITCH_KEY}${chat.model.id}`;
  const keys = (yield* readOptionally({ name: 'scan', pattern: `*${globLiteral(name)}` }))?.keys ?? [];
  const key = keys.find((one) => !declared.some((prefix) => one.startsWith(prefix)));
  if (key === undefined || !keys.includes(`${ctx.cluster.redis?.cachePrefix}${name}`)) return undefined;
  for (const node of candidates(ctx)) {
    const isTouched = yield* chatTouchesKey(ctx, chat, key, node, 'stray-key');
    if (isTouched === false) continue;
    // Another environment may read the key at the same moment, but is unlikely to do so twice.
    const isSure = isTouched === true && (yield* chatTouchesKey(ctx, chat, key, node, 'stray-key-again')) === true;
    return isSure ? { faultyNode: node, prefix: key.slice(0, -name.length) } : undefined;
  }
  return undefined;
}
