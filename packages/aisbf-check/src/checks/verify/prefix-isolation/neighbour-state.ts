import { range } from 'es-toolkit';
import type { Neighbour, RedisTarget } from '../../../cluster-file/cluster.js';
import { providerHealth } from '../../../contracts/provider-health.js';
import type { CheckContext } from '../../../engine/check.js';
import { afterEverything, attempt, type Judging, observe, together } from '../../../engine/judging.js';
import { getRequest } from '../../../engine/probes/http.js';
import { globLiteral, redisRequest } from '../../../engine/probes/redis.js';
import { answered } from '../../../engine/responses.js';
import type { Observation } from '../../../model/observation.js';
import { PROVIDER_DISABLED_KEY_PREFIX, readOptionally } from './reads.js';
import { IDLE_WAIT_MS, MIN_IDLE_SECONDS } from './stray-reader.js';

// A node reads a provider's on/off switch whenever it may call that provider, which resets the idle time of the key. The key that a
// neighbour's request resets is under the prefix where that neighbour also writes its cooldowns.

const MAX_KEYS = 8;
/** Another client may read an idle key at the same moment, but is unlikely to do so twice. */
const ROUNDS = 2;

/** The scans, and in each round the pause, the request and the idle times before and after it. */
export const MAX_STATE_REQUESTS = 2 + MAX_KEYS + ROUNDS * (2 + 2 * MAX_KEYS);

/** Without a prefix, it returns the keys of all environments. */
function* switchKeysUnder(prefix: string | undefined): Judging<readonly string[]> {
  const pattern = `${prefix === undefined ? '*' : globLiteral(prefix)}${PROVIDER_DISABLED_KEY_PREFIX}*`;
  return (yield* readOptionally({ name: 'scan', pattern }, 'after a neighbour'))?.keys ?? [];
}

/** Returns the keys that the neighbour's chat has read if the neighbour has a prefix of its own. */
function* keysOutsideOurs(redis: RedisTarget, { cachePrefix }: Neighbour, { question }: Observation): Judging<readonly string[]> {
  const providers = question.kind === 'http' ? question.chat?.providers : undefined;
  const keys =
    cachePrefix === undefined || providers === undefined
      ? yield* switchKeysUnder(cachePrefix)
      : providers.map((provider) => cachePrefix + PROVIDER_DISABLED_KEY_PREFIX + provider);
  const isOfChat = (key: string): boolean => providers?.some((provider) => isSwitchOf(key, provider)) !== false;
  return keys.filter((key) => isOfChat(key) && !key.startsWith(redis.cachePrefix + PROVIDER_DISABLED_KEY_PREFIX));
}

const isSwitchOf = (key: string, provider: string): boolean => key.endsWith(PROVIDER_DISABLED_KEY_PREFIX + provider);

const idleSecondsOf = (keys: readonly string[], label: string): Judging<readonly (number | undefined)[]> =>
  together(
    keys.map(function* (key) {
      return (yield* readOptionally({ name: 'idle', key }, label))?.idleSeconds;
    }),
  );

function* wasAnyReadSince(keys: readonly string[], chat: Observation): Judging<boolean> {
  const reads = keys.slice(0, MAX_KEYS).map(function* (key): Judging<boolean> {
    const { outcome, atMs, durationMs } = yield* observe({ ...redisRequest({ name: 'idle', key }, 'after a neighbour'), isOptional: true });
    // An account without OBJECT, or an LFU policy, hides idle times. Nothing further could be measured then.
    if (outcome.kind !== 'answered' || outcome.answer.kind !== 'redis') return true;
    const { idleSeconds } = outcome.answer;
    return idleSeconds !== undefined && (idleSeconds - 1) * 1000 <= atMs + durationMs - chat.atMs;
  });
  return (yield* together(reads)).includes(true);
}

/** Returns whether a request to the neighbour reads one of these keys, or undefined if none of them is idle. */
function* readsAnyOf(ctx: CheckContext, name: string, keys: readonly string[], round: number): Judging<boolean | undefined> {
  const label = `${name} ${round}`;
  yield* observe({ ...redisRequest({ name: 'time' }, label), pauseMs: IDLE_WAIT_MS, isOptional: true });
  const before = yield* idleSecondsOf(keys, `${label} before`);
  if (!before.some((seconds = 0) => seconds >= MIN_IDLE_SECONDS)) return undefined;
  const neighbour = { kind: 'neighbour', name } as const;
  const page = yield* attempt(answered(getRequest(ctx, { to: neighbour, bearer: neighbour, path: providerHealth.path, nth: round })));
  const providers = (page.kind === 'value' ? providerHealth.read(page.value.view)?.all : undefined) ?? [];
  const after = yield* idleSecondsOf(keys, `${label} after`);
  const resets = keys.flatMap((key, index) => {
    const seconds = before[index] ?? 0;
    const isTelling = seconds >= MIN_IDLE_SECONDS && providers.some((provider) => isSwitchOf(key, provider));
    return isTelling ? [(after[index] ?? seconds) < seconds] : [];
  });
  return resets.length === 0 ? undefined : resets.includes(true);
}

/** Where a neighbour keeps the cooldowns and switches of its providers. `unknown` means that it may be under our prefix. */
export type StateLocation = 'ours' | 'apart' | 'unknown';

/** @param chat a chat that the neighbour has completed */
export function* locateState(ctx: CheckContext, redis: RedisTarget, neighbour: Neighbour, chat: Observation): Judging<StateLocation> {
  const { name, probe } = neighbour;
  if (yield* wasAnyReadSince(yield* keysOutsideOurs(redis, neighbour, chat), chat)) return 'apart';
  if (probe?.identity.kind !== 'global') return 'unknown';
  // The chats of this run would keep our keys from becoming idle. Neighbours take turns, so that none is blamed for another's read.
  for (const _turn of range(ctx.cluster.neighbours.indexOf(neighbour) + 1)) yield* afterEverything();
  const ourKeys = (yield* switchKeysUnder(redis.cachePrefix)).slice(0, MAX_KEYS);
  if (ourKeys.length === 0) return 'apart';
  for (const round of range(ROUNDS)) {
    const readsOurs = yield* readsAnyOf(ctx, name, ourKeys, round);
    if (readsOurs !== true) return readsOurs === false ? 'apart' : 'unknown';
  }
  return 'ours';
}
