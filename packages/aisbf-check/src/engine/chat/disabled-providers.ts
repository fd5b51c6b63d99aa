import { compact, uniq } from 'es-toolkit';
import type { ChatMeaning } from '../../contracts/contract.js';
import type { Row } from '../../model/observation.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import type { Destination, HttpRequest, ReadRequest, SqlRequest } from '../../model/probe-request.js';
import type { CheckContext } from '../check.js';
import { type Judging, observeAll, type Responses } from '../judging.js';
import { identityOf } from '../nodes.js';
import { redisRequest } from '../probes/redis.js';
import { sqlRequest } from '../probes/sql.js';
import { sendAndClassifyChat } from './chat-endpoints.js';
import type { RouteProviders } from './members.js';
import { sendControlChats } from './send-controls.js';

/** Why nodes reject a chat without calling its provider. Before 0.99.92 their 503 gives no reason (see docs/internals/aisbf D4). */
export interface DisabledProvider {
  /** The cause: a manual switch (`hand`), a usage limit, or a cooldown after failed calls. Undefined if it is unknown. */
  readonly by: 'hand' | 'usage-limit' | 'cooldown' | undefined;
  readonly facts: readonly string[];
  /** How long the cooldown still lasts, if Redis holds it. */
  readonly secondsLeft?: number;
  /** Each is true only if the run has read that place, and found no entry for the provider. */
  readonly absent: { readonly switchInMysql: boolean; readonly usageLimit: boolean; readonly cooldownInRedis: boolean };
}

/** The Redis key of a cooldown expires this much later than the cooldown itself. */
const KEY_OUTLIVES_SECONDS = 60;
const TTL_OF_MISSING_KEY = -2;

export function disabledByHandRequest({ cluster, contract }: CheckContext, nth?: string): SqlRequest | undefined {
  const inventory = cluster.mysql && contract.inventoryQueries.find(({ id }) => id === 'disabled-providers');
  return inventory && sqlRequest({ title: `inventory ${inventory.id}`, sql: inventory.sql, ...omitUndefined({ nth }) });
}

/** The row of a global provider has no user. */
export const globallyDisabledIn = (rows: readonly Row[]): readonly string[] =>
  uniq(rows.filter((row) => row['user_id'] === null).map((row) => String(row['provider_id'])));

function readsFor(ctx: CheckContext, provider: string) {
  const { redis } = ctx.cluster;
  const switches = disabledByHandRequest(ctx);
  const sql = 'SELECT user_id, provider_id, disabled_until FROM provider_disabled_state WHERE disabled_until > UNIX_TIMESTAMP() LIMIT 500';
  return {
    switches,
    limits: switches && sqlRequest({ title: 'providers disabled by a usage limit', sql }),
    cooldown: redis && redisRequest({ name: 'ttl', key: `${redis.cachePrefix}aisbf:provider_disabled:${provider}` }),
  };
}

export function whyDisabled(
  ctx: CheckContext,
  chat: HttpRequest,
  { code, detail }: ChatMeaning,
  responses: Pick<Responses, 'get'>,
): DisabledProvider {
  const { provider = '' } = chat.factors;
  // A global provider is listed by its plain id. A user's provider is listed as `user/<name>/<id>`.
  const calledProviders = chat.chat?.providers ?? [];
  const isGlobal = calledProviders.includes(provider);
  const responseToRead = (read: ReadRequest | undefined) => {
    const outcome = read && responses.get(read.key)?.outcome;
    return outcome?.kind === 'answered' ? outcome.answer : undefined;
  };
  const providerRowIn = (read: ReadRequest | undefined) => {
    const response = responseToRead(read);
    const rows = response?.kind === 'sql' ? response.rows : [];
    // The row of a global provider has no user.
    return rows.find((row) => row['provider_id'] === provider && (row['user_id'] === null) === isGlobal);
  };
  // A user may have switched a global provider off for that user alone.
  const lacksProvider = (read: ReadRequest | undefined): boolean => {
    const response = responseToRead(read);
    return response?.kind === 'sql' && !response.rows.some((row) => row['provider_id'] === provider);
  };
  const { switches, limits, cooldown } = readsFor(ctx, provider);
  const cooldownResponse = responseToRead(cooldown);
  const ttl = cooldownResponse?.kind === 'redis' ? (cooldownResponse.ttl ?? 0) : 0;
  const absent = {
    switchInMysql: lacksProvider(switches),
    usageLimit: lacksProvider(limits),
    // The cooldown of a user's provider has another key, which the run does not read.
    cooldownInRedis: isGlobal && ttl === TTL_OF_MISSING_KEY,
  };
  if (providerRowIn(switches) !== undefined) {
    const scope = isGlobal ? 'for all users' : 'for its owner';
    return { by: 'hand', facts: [`MySQL: provider_manual_disabled has a row for ${provider}, ${scope}`], absent };
  }
  if (code === 'manually-disabled') return { by: 'hand', facts: [], absent };
  // The date is invalid if no row of a usage limit exists.
  const until = new Date(1000 * Number(providerRowIn(limits)?.['disabled_until']));
  if (!Number.isNaN(until.getTime()))
    return { by: 'usage-limit', facts: [`MySQL: provider_disabled_state disables ${provider} until ${until.toISOString()}`], absent };
  if (detail.includes('usage limit')) return { by: 'usage-limit', facts: [], absent };
  const secondsLeft = Math.max(0, ttl - KEY_OUTLIVES_SECONDS);
  if (ttl > 0) return { by: 'cooldown', facts: [`Redis: the cooldown ends in ${secondsLeft} s`], secondsLeft, absent };
  return { by: detail.includes('cooldown') ? 'cooldown' : undefined, facts: [], absent };
}

export const saysDisabled = ({ code }: ChatMeaning): boolean => code === 'in-cooldown' || code === 'manually-disabled';

/** Reads from MySQL and Redis why a provider is disabled. Returns undefined if the chat was not rejected for a disabled provider. */
export function* lookUpDisabled(ctx: CheckContext, chat: HttpRequest): Judging<DisabledProvider | undefined> {
  const { provider } = chat.factors;
  const meaning = yield* sendAndClassifyChat(chat);
  if (provider === undefined || meaning === undefined || !saysDisabled(meaning)) return undefined;
  const observations = yield* observeAll(compact(Object.values(readsFor(ctx, provider))));
  const observationsByKey = new Map(observations.map((observation) => [observation.question.key, observation]));
  return whyDisabled(ctx, chat, meaning, observationsByKey);
}

/**
 * A node skips providers that are disabled manually or do not exist, so these are left out. A provider in cooldown is included, because
 * its cooldown may end at any moment.
 */
export function* reachableProviders(ctx: CheckContext, to: Destination, route: RouteProviders): Judging<readonly string[]> {
  const { providers } = route;
  const controls = yield* sendControlChats(ctx, to, route);
  if (to.kind !== 'node') return providers;
  const skipped = new Set<string | undefined>();
  for (const control of controls) {
    // A user may get "not found" for a provider that only administrators can call directly.
    const seesAllProviders = identityOf(ctx.cluster, control.factors.identity ?? '')?.kind === 'global';
    const isMissing = seesAllProviders && (yield* sendAndClassifyChat(control))?.code === 'provider-unknown';
    if (isMissing || (yield* lookUpDisabled(ctx, control))?.by === 'hand') skipped.add(control.factors.provider);
  }
  return providers.filter((provider) => !skipped.has(provider));
}
