import { uniq } from 'es-toolkit';
import type { RedisTarget } from '../../../cluster-file/cluster.js';
import type { CheckContext } from '../../../engine/check.js';
import type { Judging } from '../../../engine/judging.js';
import { RESPONSE_KEY_START } from '../shared-cache/cached-chat.js';
import type { PrefixIsolationKind } from './kind.js';
import { PROVIDER_DISABLED_KEY_PREFIX, readOptionally } from './reads.js';

/** Matches the key of a cached response under any prefix, such as `x:endpoint:URL|model:chat-model|msgs:HASH`. */
const RESPONSE_KEY_PATTERN = String.raw`endpoint:.*\|model:`;

type Sharers = Pick<PrefixIsolationKind['data'], 'possibleSharers' | 'undeclaredSharers'>;

/** A declared neighbour, or an undeclared environment that is known only from its keys. */
interface Environment {
  readonly name?: string;
  readonly cachePrefix?: string;
}

/** Returns the declared Redis if this cluster caches responses there under AISBF's default prefix. */
export function redisWithDefaultPrefix({ cluster: { redis }, contract }: CheckContext): RedisTarget | undefined {
  if (redis === undefined || redis.responsePrefix !== contract.defaultResponsePrefix) return undefined;
  const cachesResponsesInRedis = (redis.responseCache ?? true) === true;
  return cachesResponsesInRedis ? redis : undefined;
}

/** Returns the cache prefixes under which nodes keep provider state, or undefined if the scan was incomplete. */
function* scanCachePrefixes(): Judging<readonly string[] | undefined> {
  const scan = yield* readOptionally({ name: 'scan', pattern: `*${PROVIDER_DISABLED_KEY_PREFIX}*` });
  if (scan?.keys === undefined || scan.truncated === true) return undefined;
  return uniq(scan.keys.map((key) => key.slice(0, key.indexOf(PROVIDER_DISABLED_KEY_PREFIX))));
}

/**
 * Returns the prefixes in use that the cluster file does not declare. Returns none if the declared environments could own them all. For
 * example, a neighbour without a declared cache prefix explains 1 undeclared prefix.
 */
function unexplainedPrefixes({ cluster: { neighbours } }: CheckContext, redis: RedisTarget, inUse: readonly string[]): readonly string[] {
  const declared = [redis, ...neighbours].flatMap(({ cachePrefix, responsePrefix }) => [cachePrefix, responsePrefix]);
  const undeclared = inUse.filter((prefix) => !declared.includes(prefix));
  const neighboursWithoutPrefix = neighbours.filter(({ cachePrefix }) => cachePrefix === undefined).length;
  // If our declared prefix is not in use, one of the undeclared prefixes may be the real prefix of our own nodes.
  const possiblyOursCount = inUse.includes(redis.cachePrefix) ? 0 : 1;
  return undeclared.length > neighboursWithoutPrefix + possiblyOursCount ? undeclared : [];
}

/** Returns the undeclared prefixes of cached responses. The exact prefix is unknown, so the first 2 segments of the key stand in for it. */
function* scanUndeclaredResponsePrefixes({ cluster: { neighbours } }: CheckContext, redis: RedisTarget): Judging<readonly string[]> {
  const prefixes = [redis, ...neighbours]
    .map(({ responsePrefix }) => responsePrefix)
    .filter((prefix) => prefix !== undefined)
    .map((prefix) => prefix + RESPONSE_KEY_START);
  const keyCounts = yield* readOptionally({ name: 'count-by-prefix', prefixes, like: RESPONSE_KEY_PATTERN });
  return Object.keys(keyCounts?.counts ?? {}).filter((prefix) => !prefixes.includes(prefix));
}

/** True if a response prefix probably belongs to the environment: it starts with the environment's cache prefix, or the reverse. */
function resembles({ cachePrefix }: Environment, responsePrefix: string): boolean {
  if (cachePrefix === undefined) return false;
  return cachePrefix.startsWith(responsePrefix) || responsePrefix.startsWith(cachePrefix);
}

/**
 * Finds other environments in this Redis that may also cache responses under the default prefix. An environment is such a "sharer" if
 * neither the cluster file nor the key names show a response prefix of its own.
 *
 * @param fallbackPrefixes the prefixes from the scan of all keys, which are used if the exact cache prefixes cannot be read
 * @example We use the default `aisbf:response:`. The neighbour `staging` declares only its cache prefix `aisbf:staging:`, and Redis has no
 * response under any other prefix than ours. So `staging` is a possible sharer. With responses under `aisbf:staging:`, it is not.
 */
export function* findPossibleSharers(ctx: CheckContext, fallbackPrefixes: readonly string[]): Judging<Partial<Sharers>> {
  const redis = redisWithDefaultPrefix(ctx);
  if (redis === undefined) return {};
  const inUse = (yield* scanCachePrefixes()) ?? fallbackPrefixes;
  const candidates: readonly Environment[] = [
    ...ctx.cluster.neighbours.filter(({ responsePrefix }) => responsePrefix === undefined),
    ...unexplainedPrefixes(ctx, redis, inUse).map((cachePrefix) => ({ cachePrefix })),
  ];
  if (candidates.length === 0) return {};
  const responsePrefixes = yield* scanUndeclaredResponsePrefixes(ctx, redis);
  const hasOwnPrefix = (environment: Environment): boolean => responsePrefixes.some((prefix) => resembles(environment, prefix));
  const hasOwner = (prefix: string): boolean => candidates.some((environment) => resembles(environment, prefix));
  const sharers = candidates.filter((environment) => !hasOwnPrefix(environment));
  const unassignedPrefixes = responsePrefixes.filter((prefix) => !hasOwner(prefix));
  // A response prefix need not resemble the cache prefix. So each suspected sharer may own one of the unassigned prefixes, if there are enough.
  if (sharers.length <= unassignedPrefixes.length) return {};
  const undeclaredSharers = sharers.filter(({ name }) => name === undefined);
  return {
    possibleSharers: sharers.flatMap(({ name }) => name ?? []),
    undeclaredSharers: undeclaredSharers.flatMap(({ cachePrefix }) => cachePrefix ?? []),
  };
}
