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

// A node keeps an on/off switch for each provider in Redis. For every chat, it reads that key under the prefix that it really uses. So if a
// chat through a node resets the idle time of a switch key under an undeclared prefix (a stray key), that node uses that prefix.

/** A key must be idle for this long to show a reset. Redis counts whole seconds, so a key that was just read may show 1. */
export const MIN_IDLE_SECONDS = 2;
/** The time to wait for a recently used key to become idle. */
export const IDLE_WAIT_MS = 3000;
/** Each tested node costs one completion. */
const MAX_NODES = 20;

/** An allowance for the requests of one {@link doesNodeReadKey}: the chat, the reads of the idle time, and the delayed request that waits. */
const REQUESTS_PER_CHAT = 6;

const nodesToTest = ({ cluster }: CheckContext): readonly string[] =>
  probedNodes(cluster)
    .slice(0, MAX_NODES)
    .map(({ id }) => id);

/** Returns the first declared route on which a global token chats directly with one provider. */
function findSingleProviderChat(ctx: CheckContext): Chat | undefined {
  for (const route of routesOf(ctx)) {
    const model = ctx.contract.parseModel(route.model);
    const identities = route.identities.map((id) => identityOf(ctx.cluster, id));
    const identity = identities.find((candidate) => candidate?.kind === 'global');
    if (model?.kind === 'provider' && identity !== undefined) return { identity, model };
  }
  return undefined;
}

/** A request that makes a node read the switch of this provider, or of every provider. */
interface SwitchRead {
  readonly provider?: string;
  request(node: string, label: string): HttpRequest | undefined;
}

/** Chooses that request: a direct chat if a route allows one, and otherwise the page of provider health, which reads every switch. */
function switchReadOf(ctx: CheckContext): SwitchRead | undefined {
  if (!isEffectAllowed(ctx, 'spends')) return undefined;
  const chat = findSingleProviderChat(ctx);
  if (chat !== undefined) {
    const provider = chat.model.id;
    return { provider, request: (node, nth) => chatRequest(ctx, { to: toNode(node), ...chat, providers: [provider], nth }) };
  }
  const [global] = globalIdentities(ctx.cluster);
  // The record of an older version (`legacyStores`) lacks the requests for that page.
  if (global === undefined || ctx.legacyStores) return undefined;
  return { request: (node, nth) => getRequest(ctx, { to: toNode(node), bearer: asIdentity(global.id), path: providerHealth.path, nth }) };
}

/** Returns the maximum cost: a chat for each node, and 1 more to confirm the node that seems to read the key. */
export function strayReaderCost(ctx: CheckContext): Cost {
  const read = switchReadOf(ctx);
  const count = read === undefined ? 0 : nodesToTest(ctx).length + 1;
  return { requests: REQUESTS_PER_CHAT * count, completions: read?.provider === undefined ? 0 : count };
}

/**
 * Returns whether a request to the node resets the key's idle time, or undefined if the key is never idle or Redis does not report it.
 */
function* doesNodeReadKey(ctx: CheckContext, read: SwitchRead, key: string, node: string, label: string): Judging<boolean | undefined> {
  const to = toNode(node);
  function* readIdleSeconds(when: string): Judging<number | undefined> {
    return (yield* readOptionally({ name: 'idle', key }, `${node} ${label} ${when}`))?.idleSeconds;
  }
  let idleSecondsBefore = yield* readIdleSeconds('before');
  if (idleSecondsBefore === undefined) return undefined;
  if (idleSecondsBefore <= MIN_IDLE_SECONDS) {
    // Checks cannot sleep, so a harmless request with a delay does the waiting.
    yield* observe(getRequest(ctx, { to, bearer: asNobody, path: ctx.contract.endpoints.root.path, nth: label, pauseMs: IDLE_WAIT_MS }));
    idleSecondsBefore = yield* readIdleSeconds('rested');
  }
  if (idleSecondsBefore === undefined || idleSecondsBefore < MIN_IDLE_SECONDS) return undefined;
  const request = read.request(node, label);
  if (request === undefined) return undefined;
  yield* observe(request);
  const idleSecondsAfter = yield* readIdleSeconds('after');
  // A missing second reading counts as no reset.
  return (idleSecondsAfter ?? idleSecondsBefore) < idleSecondsBefore;
}

/** Returns a switch key under an undeclared prefix, but only if the same switch exists under our declared prefix too. */
function* findStrayKey(
  ctx: CheckContext,
  { provider }: SwitchRead,
  declaredPrefixes: readonly string[],
): Judging<{ readonly key: string; readonly prefix: string } | undefined> {
  const providerPattern = provider === undefined ? '*' : globLiteral(provider);
  const scan = yield* readOptionally({ name: 'scan', pattern: `*${PROVIDER_DISABLED_KEY_PREFIX}${providerPattern}` });
  const keys = scan?.keys ?? [];
  const isDeclared = (key: string): boolean => declaredPrefixes.some((prefix) => key.startsWith(prefix));
  const strayKey = keys.find((key) => !isDeclared(key));
  if (strayKey === undefined) return undefined;
  const prefix = strayKey.slice(0, strayKey.indexOf(PROVIDER_DISABLED_KEY_PREFIX));
  const sameSwitchOfOurs = `${ctx.cluster.redis?.cachePrefix}${strayKey.slice(prefix.length)}`;
  return keys.includes(sameSwitchOfOurs) ? { key: strayKey, prefix } : undefined;
}

/**
 * Finds a node of this cluster that uses an undeclared prefix. The first node that seems to read the stray key must do so a second time.
 *
 * @example The switch of `alpha` exists under `aisbf:prod:` and under `blue:`. The second has been idle for 60 s, and for 0 s after a chat
 * through `aisbf-2`. A second chat resets it again, so the result is `{ faultyNode: 'aisbf-2', prefix: 'blue:' }`.
 */
export function* findStrayReader(
  ctx: CheckContext,
  declaredPrefixes: readonly string[],
): Judging<{ readonly faultyNode: string; readonly prefix: string } | undefined> {
  const read = switchReadOf(ctx);
  if (read === undefined) return undefined;
  const stray = yield* findStrayKey(ctx, read, declaredPrefixes);
  if (stray === undefined) return undefined;
  for (const node of nodesToTest(ctx)) {
    const readsKey = yield* doesNodeReadKey(ctx, read, stray.key, node, 'stray-key');
    // If the idle time cannot be measured, it cannot show anything for the remaining nodes either.
    if (readsKey === undefined) return undefined;
    if (!readsKey) continue;
    // Another environment may read the key at the same moment, but is unlikely to do so twice.
    const readsKeyAgain = yield* doesNodeReadKey(ctx, read, stray.key, node, 'stray-key-again');
    return readsKeyAgain === true ? { faultyNode: node, prefix: stray.prefix } : undefined;
  }
  return undefined;
}
