import { uniq } from 'es-toolkit';
import type { RedisTarget } from '../../cluster-file/cluster.js';
import type { CheckContext } from '../core/check.js';
import type { Judging } from '../core/judging.js';
import type { PrefixIsolationKind } from './kind.js';
import { PROVIDER_SWITCH_KEY, readOptionally } from './reads.js';

/** This text follows the prefix in the key of a cached response (docs/internals/aisbf 5.3). */
const RESPONSE_KEY_START = 'endpoint:';
const RESPONSE_KEY_PATTERN = String.raw`endpoint:.*\|model:`;

type Sharers = Pick<PrefixIsolationKind['data'], 'possibleSharers' | 'undeclaredSharers'>;

/** A declared neighbour, or an undeclared environment that is known only from its keys. */
interface Environment {
  readonly name?: string;
  readonly cachePrefix?: string;
}

/** Returns the declared Redis if this cluster caches responses there under AISBF's default prefix. */
export function redisWithDefaultPrefix({ cluster: { redis }, contract }: CheckContext): RedisTarget | undefined {
  return redis?.responsePrefix === contract.defaultResponsePrefix && (redis.responseCache ?? true) === true ? redis : undefined;
}

/** Returns the cache prefixes under which nodes keep provider state, or undefined if the scan was incomplete. */
function* scanCachePrefixes(): Judging<readonly string[] | undefined> {
  const scan = yield* readOptionally({ name: 'scan', pattern: `*${PROVIDER_SWITCH_KEY}*` });
  if (scan?.keys === undefined || scan.truncated === true) return undefined;
  return uniq(scan.keys.map((key) => key.slice(0, key.indexOf(PROVIDER_SWITCH_KEY))));
}

/** Returns the prefixes in use that belong neither to this cluster nor to a neighbour. */
function undeclaredAmong({ cluster: { neighbours } }: CheckContext, redis: RedisTarget, inUse: readonly string[]): readonly string[] {
  const declared = [redis, ...neighbours].flatMap(({ cachePrefix, responsePrefix }) => [cachePrefix, responsePrefix]);
  const undeclared = inUse.filter((prefix) => !declared.includes(prefix));
  // One of them may belong to each neighbour without a declared cache prefix, and one to our nodes if ours is not in use.
  const possibleOwners =
    neighbours.filter(({ cachePrefix }) => cachePrefix === undefined).length + Number(!inUse.includes(redis.cachePrefix));
  return undeclared.length > possibleOwners ? undeclared : [];
}

/** Returns the first 2 key segments of the cached responses that are under no declared response prefix. */
function* otherResponsePrefixes({ cluster: { neighbours } }: CheckContext, redis: RedisTarget): Judging<readonly string[]> {
  const prefixes = [redis, ...neighbours].flatMap(({ responsePrefix }) =>
    responsePrefix === undefined ? [] : responsePrefix + RESPONSE_KEY_START,
  );
  const sweep = yield* readOptionally({ name: 'count-by-prefix', prefixes, like: RESPONSE_KEY_PATTERN });
  return Object.keys(sweep?.counts ?? {}).filter((prefix) => !prefixes.includes(prefix));
}

const resembles = ({ cachePrefix }: Environment, responsePrefix: string): boolean =>
  cachePrefix !== undefined && (cachePrefix.startsWith(responsePrefix) || responsePrefix.startsWith(cachePrefix));

/**
 * Finds other environments in this Redis that may also cache responses under the default prefix, because neither the cluster file nor the
 * key names show another response prefix for them.
 *
 * @param sweptPrefixes the prefixes found by the scan of all keys; they are the fallback if the exact cache prefixes cannot be read
 */
export function* findPossibleSharers(ctx: CheckContext, sweptPrefixes: readonly string[]): Judging<Partial<Sharers>> {
  const redis = redisWithDefaultPrefix(ctx);
  if (redis === undefined) return {};
  const inUse = (yield* scanCachePrefixes()) ?? sweptPrefixes;
  const candidates: readonly Environment[] = [
    ...ctx.cluster.neighbours.filter(({ responsePrefix }) => responsePrefix === undefined),
    ...undeclaredAmong(ctx, redis, inUse).map((cachePrefix) => ({ cachePrefix })),
  ];
  if (candidates.length === 0) return {};
  const responsePrefixes = yield* otherResponsePrefixes(ctx, redis);
  const sharers = candidates.filter((environment) => !responsePrefixes.some((prefix) => resembles(environment, prefix)));
  const withoutOwner = responsePrefixes.filter((prefix) => !candidates.some((environment) => resembles(environment, prefix)));
  // A response prefix need not resemble the cache prefix, so each of these may belong to one of the remaining environments.
  if (sharers.length <= withoutOwner.length) return {};
  return {
    possibleSharers: sharers.flatMap(({ name }) => name ?? []),
    undeclaredSharers: sharers.flatMap(({ name, cachePrefix }) => (name === undefined ? (cachePrefix ?? []) : [])),
  };
}
