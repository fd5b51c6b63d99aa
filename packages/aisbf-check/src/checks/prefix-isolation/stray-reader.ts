import type { CheckContext, Cost } from '../core/check.js';
import { type Judging, observe } from '../core/judging.js';
import { allowed, identityOf, probedNodes } from '../core/nodes.js';
import { chatRequest } from '../probes/chat.js';
import { asNobody, getRequest, toNode } from '../probes/http.js';
import { globLiteral } from '../probes/redis.js';
import type { Chat } from '../scenarios/identity-chat.js';
import { PROVIDER_SWITCH_KEY, readOptionally } from './reads.js';

/** Redis counts idle time in whole seconds, so a key that was just read may show 1. */
const RESTED_SECONDS = 2;
const REST_MS = 3000;
/** Each costs a completion. */
const MAX_NODES = 20;

const candidates = ({ cluster }: CheckContext): readonly string[] =>
  probedNodes(cluster)
    .slice(0, MAX_NODES)
    .map(({ id }) => id);

/** A declared chat of a global token that names its provider. */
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

/** Whether a chat through the node ends the key's idle time. Undefined where others keep the key busy, or Redis does not say. */
function* touches(ctx: CheckContext, chat: Chat, key: string, node: string, nth: string): Judging<boolean | undefined> {
  const to = toNode(node);
  function* idle(when: string): Judging<number | undefined> {
    return (yield* readOptionally({ name: 'idle', key }, `${node} ${nth} ${when}`))?.idleSeconds;
  }
  let before = yield* idle('before');
  if (before !== undefined && before <= RESTED_SECONDS) {
    yield* observe(getRequest(ctx, { to, bearer: asNobody, path: ctx.contract.endpoints.root.path, nth, pauseMs: REST_MS }));
    before = yield* idle('rested');
  }
  const request = chatRequest(ctx, { to, ...chat, providers: [chat.model.id], nth });
  if (request === undefined || before === undefined || before < RESTED_SECONDS) return undefined;
  yield* observe(request);
  return ((yield* idle('after')) ?? before) < before;
}

/** The first node of this cluster that keeps the state of providers under an undeclared prefix, while the declared one is in use too. */
export function* strayReader(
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
    const isTouched = yield* touches(ctx, chat, key, node, 'stray-key');
    if (isTouched === false) continue;
    // Another environment may read its own key at that moment, but hardly twice.
    const isSure = isTouched === true && (yield* touches(ctx, chat, key, node, 'stray-key-again')) === true;
    return isSure ? { faultyNode: node, prefix: key.slice(0, -name.length) } : undefined;
  }
  return undefined;
}
