import { range } from 'es-toolkit';
import type { Neighbour, RedisTarget } from '../../../cluster-file/cluster.js';
import { providerHealth } from '../../../contracts/provider-health.js';
import type { CheckContext } from '../../../engine/check.js';
import { afterEverything, attempt, type Judging, observe, together } from '../../../engine/judging.js';
import { redisResponseOf } from '../../../engine/outcomes.js';
import { getRequest } from '../../../engine/probes/http.js';
import { globLiteral, redisRequest } from '../../../engine/probes/redis.js';
import { answered } from '../../../engine/responses.js';
import type { Observation } from '../../../model/observation.js';
import { PROVIDER_DISABLED_KEY_PREFIX, readOptionally } from './reads.js';
import { IDLE_WAIT_MS, MIN_IDLE_SECONDS } from './stray-reader.js';

// A node keeps a switch key in Redis for each provider, which says whether that provider is disabled. It reads the key whenever it may call
// the provider, and a read resets the key's idle time. So the key that a request resets shows which cache prefix a neighbour (another
// environment on this Redis) really uses. It writes its cooldowns under that prefix too.

const MAX_KEYS = 8;
/** Another client may read an idle key at the same moment, but is unlikely to do so twice. */
const ROUNDS = 2;

/** There are 2 scans and a first read of each key. Each round has a pause, a request, and a read of each key before and after it. */
export const MAX_STATE_REQUESTS = 2 + MAX_KEYS + ROUNDS * (2 + 2 * MAX_KEYS);

/** Equal probes are sent only once. This label keeps the reads apart from earlier ones of the same keys. */
const AFTER_CHAT = 'after a neighbour';

/** Where a neighbour keeps the cooldowns and switches of its providers. `unknown` means that it may be under our prefix. */
export type StateLocation = 'ours' | 'apart' | 'unknown';

/**
 * Decides whether a neighbour keeps the state of its providers under our cache prefix.
 *
 * @param chat a chat that the neighbour has completed
 * @example A chat through `staging` with the provider `alpha` reads the switch of `alpha` under `aisbf:staging:`, so its state is `apart`.
 * If it reads no such key, and two requests to `staging` each reset the idle time of a switch under our `aisbf:prod:`, it is `ours`.
 */
export function* locateState(ctx: CheckContext, redis: RedisTarget, neighbour: Neighbour, chat: Observation): Judging<StateLocation> {
  const keysOutsideOurs = yield* switchKeysOutsideOurPrefix(redis, neighbour, chat);
  const wereRead = yield* together(keysOutsideOurs.slice(0, MAX_KEYS).map((key) => mayChatHaveRead(key, chat)));
  if (wereRead.includes(true)) return 'apart';
  if (wereRead.includes(undefined)) return 'unknown';
  // The second test requests the page of provider health, which needs a global token.
  if (neighbour.probe?.identity.kind !== 'global') return 'unknown';
  yield* waitForTurn(ctx, neighbour);
  const { keys, isComplete } = yield* switchKeysUnder(redis.cachePrefix);
  const ourKeys = keys.slice(0, MAX_KEYS);
  if (ourKeys.length === 0) return isComplete ? 'apart' : 'unknown';
  for (const round of range(ROUNDS)) {
    const readsOurs = yield* doesHealthPageReadAny(ctx, neighbour.name, ourKeys, round);
    if (readsOurs === undefined) return 'unknown';
    if (!readsOurs) return 'apart';
  }
  return 'ours';
}

/**
 * Waits until the rest of the run is done, because its chats would keep our keys from becoming idle. The first neighbour waits once, the
 * second twice, and so on. They thus take turns, and none is suspected for another's read.
 */
function* waitForTurn(ctx: CheckContext, neighbour: Neighbour): Judging<void> {
  const turn = ctx.cluster.neighbours.indexOf(neighbour) + 1;
  for (let waits = 0; waits < turn; waits++) yield* afterEverything();
}

/** Without a prefix, this returns the switch keys of all environments. */
function* switchKeysUnder(prefix: string | undefined): Judging<{ readonly keys: readonly string[]; readonly isComplete: boolean }> {
  const prefixPattern = prefix === undefined ? '*' : globLiteral(prefix);
  const scan = yield* readOptionally({ name: 'scan', pattern: `${prefixPattern}${PROVIDER_DISABLED_KEY_PREFIX}*` }, AFTER_CHAT);
  return { keys: scan?.keys ?? [], isComplete: scan !== undefined && scan.truncated !== true };
}

const isSwitchOfAny = (key: string, providers: readonly string[]): boolean =>
  providers.some((provider) => key.endsWith(PROVIDER_DISABLED_KEY_PREFIX + provider));

/** Returns the keys that the neighbour's chat would have read under a prefix of its own. Redis is scanned if they cannot be predicted. */
function* switchKeysOutsideOurPrefix(
  redis: RedisTarget,
  { cachePrefix }: Neighbour,
  { question: chat }: Observation,
): Judging<readonly string[]> {
  const providers = chat.kind === 'http' ? chat.chat?.providers : undefined;
  const arePredictable = cachePrefix !== undefined && providers !== undefined;
  const keys = arePredictable
    ? providers.map((provider) => cachePrefix + PROVIDER_DISABLED_KEY_PREFIX + provider)
    : (yield* switchKeysUnder(cachePrefix)).keys;
  const keysOfChat = providers === undefined ? keys : keys.filter((key) => isSwitchOfAny(key, providers));
  return keysOfChat.filter((key) => !key.startsWith(redis.cachePrefix + PROVIDER_DISABLED_KEY_PREFIX));
}

/** Whether the key has been idle for no longer than since the chat began. It is undefined if Redis does not tell. */
function* mayChatHaveRead(key: string, chat: Observation): Judging<boolean | undefined> {
  const { outcome, atMs, durationMs } = yield* observe({ ...redisRequest({ name: 'idle', key }, AFTER_CHAT), isOptional: true });
  const response = redisResponseOf(outcome);
  // An account without OBJECT, or an LFU policy, hides idle times. Nothing further could be measured then.
  if (response === undefined) return undefined;
  // A key that does not exist has no idle time.
  if (response.idleSeconds === undefined) return false;
  // Redis counts whole seconds, so it may report up to 1 s too much.
  const minIdleMs = (response.idleSeconds - 1) * 1000;
  const msSinceChat = atMs + durationMs - chat.atMs;
  return minIdleMs <= msSinceChat;
}

/**
 * Whether a request for the neighbour's page of provider health resets the idle time of one of these keys. For that page, a node reads the
 * switch of each of its providers. Returns undefined if no key can show it: none is both idle and the switch of such a provider.
 */
function* doesHealthPageReadAny(ctx: CheckContext, name: string, keys: readonly string[], round: number): Judging<boolean | undefined> {
  const label = `${name} ${round}`;
  // Checks cannot sleep, so a harmless command with a delay waits for the keys to become idle.
  yield* observe({ ...redisRequest({ name: 'time' }, label), pauseMs: IDLE_WAIT_MS, isOptional: true });
  const idleBefore = yield* readIdleTimes(keys, `${label} before`);
  const idleKeys = [...idleBefore].filter(([, seconds]) => seconds >= MIN_IDLE_SECONDS);
  if (idleKeys.length === 0) return undefined;
  const providers = yield* requestHealthPage(ctx, name, round);
  const idleAfter = yield* readIdleTimes(keys, `${label} after`);
  const usableKeys = idleKeys.filter(([key]) => isSwitchOfAny(key, providers) && idleAfter.has(key));
  if (usableKeys.length === 0) return undefined;
  return usableKeys.some(([key, secondsBefore]) => (idleAfter.get(key) ?? secondsBefore) < secondsBefore);
}

/** Returns the providers on the neighbour's page, or none if it did not serve the page. */
function* requestHealthPage(ctx: CheckContext, name: string, round: number): Judging<readonly string[]> {
  const neighbour = { kind: 'neighbour', name } as const;
  const request = getRequest(ctx, { to: neighbour, bearer: neighbour, path: providerHealth.path, nth: round });
  const page = yield* attempt(answered(request));
  if (page.kind === 'ended') return [];
  return providerHealth.read(page.value.view)?.all ?? [];
}

/** Returns the idle time in seconds of each key for which Redis reports one. */
function* readIdleTimes(keys: readonly string[], label: string): Judging<ReadonlyMap<string, number>> {
  const responses = yield* together(keys.map((key) => readOptionally({ name: 'idle', key }, label)));
  const secondsByKey = new Map<string, number>();
  for (const [index, key] of keys.entries()) {
    const seconds = responses[index]?.idleSeconds;
    if (seconds !== undefined) secondsByKey.set(key, seconds);
  }
  return secondsByKey;
}
