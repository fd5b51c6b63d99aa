import { providerHealth } from '../../../contracts/provider-health.js';
import type { Chat } from '../../../engine/chat/identity-chat.js';
import type { CheckContext, Cost } from '../../../engine/check.js';
import { routesOf } from '../../../engine/declared-routes.js';
import { type Judging, observe } from '../../../engine/judging.js';
import { globalIdentities, identityOf, isEffectAllowed, probedNodes } from '../../../engine/nodes.js';
import { chatRequest } from '../../../engine/probes/chat.js';
import { asIdentity, asNobody, getRequest, toNode } from '../../../engine/probes/http.js';
import { globLiteral } from '../../../engine/probes/redis.js';
import type { HttpRequest } from '../../../model/probe-request.js';
import { PROVIDER_DISABLED_KEY_PREFIX, readOptionally } from './reads.js';

// For every chat, a node reads the provider's on/off switch under the prefix that the node really uses. So if a chat through a node resets
// the idle time of a switch key under an undeclared prefix, that node uses that prefix.

/** A key must be idle for this long to show a reset. Redis counts whole seconds, so a key that was just read may show 1. */
export const MIN_IDLE_SECONDS = 2;
/** The time to wait for a recently used key to become idle. */
export const IDLE_WAIT_MS = 3000;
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

/** A request that makes a node read the switch of this provider, or of every provider. */
interface SwitchRead {
  readonly provider?: string;
  request(node: string, label: string): HttpRequest | undefined;
}

function switchReadOf(ctx: CheckContext): SwitchRead | undefined {
  const chat = findSingleProviderChat(ctx);
  if (chat !== undefined) {
    const provider = chat.model.id;
    return { provider, request: (node, nth) => chatRequest(ctx, { to: toNode(node), ...chat, providers: [provider], nth }) };
  }
  const [global] = globalIdentities(ctx.cluster);
  if (global === undefined || ctx.legacyStores || !isEffectAllowed(ctx, 'spends')) return undefined;
  return { request: (node, nth) => getRequest(ctx, { to: toNode(node), bearer: asIdentity(global.id), path: providerHealth.path, nth }) };
}

/** Returns the maximum cost: a chat for each node, and 1 more to confirm the node that seems to read the key. */
export function strayReaderCost(ctx: CheckContext): Cost {
  const read = switchReadOf(ctx);
  const count = read === undefined ? 0 : nodesToTest(ctx).length + 1;
  return { requests: REQUESTS_PER_CHAT * count, completions: read?.provider === undefined ? 0 : count };
}

/**
 * Returns whether a chat through the node resets the key's idle time, or undefined if the key is never idle or Redis does not report it.
 */
function* doesChatReadKey(ctx: CheckContext, read: SwitchRead, key: string, node: string, label: string): Judging<boolean | undefined> {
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
  const request = read.request(node, label);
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
  const read = switchReadOf(ctx);
  if (read === undefined) return undefined;
  const providerPattern = read.provider === undefined ? '*' : globLiteral(read.provider);
  const scan = yield* readOptionally({ name: 'scan', pattern: `*${PROVIDER_DISABLED_KEY_PREFIX}${providerPattern}` });
  const keys = scan?.keys ?? [];
  const strayKey = keys.find((key) => !declaredPrefixes.some((prefix) => key.startsWith(prefix)));
  const unprefixedKey = strayKey?.slice(strayKey.indexOf(PROVIDER_DISABLED_KEY_PREFIX)) ?? '';
  const isDeclaredKeyInUse = keys.includes(`${ctx.cluster.redis?.cachePrefix}${unprefixedKey}`);
  if (strayKey === undefined || !isDeclaredKeyInUse) return undefined;
  for (const node of nodesToTest(ctx)) {
    const readsKey = yield* doesChatReadKey(ctx, read, strayKey, node, 'stray-key');
    // If the idle time cannot be measured, it cannot show anything for the remaining nodes either.
    if (readsKey === undefined) return undefined;
    if (!readsKey) continue;
    // Another environment may read the key at the same moment, but is unlikely to do so twice.
    const readsKeyAgain = yield* doesChatReadKey(ctx, read, strayKey, node, 'stray-key-again');
    return readsKeyAgain === true ? { faultyNode: node, prefix: strayKey.slice(0, -unprefixedKey.length) } : undefined;
  }
  return undefined;
}
