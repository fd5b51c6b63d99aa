/** Decides what the lab's nodes get of a team's `aisbf.json`. */
import { isEqual, isPlainObject, omit } from 'es-toolkit';
import type { TeamSettings } from '../../generated-files/node-files.js';
import { omitUndefined } from '../../support/omit-undefined.js';
import { harmlessCopy } from './harmless-copy.js';
import { FILE_SCHEMAS, type Fields, fieldsOf, itemsOf } from './loader-rules.js';
import { asBoolean, asNumber, isInteger, isTruthy } from './pydantic.js';
import type { ReleaseModels } from './release-models.js';

export type Store = 'mysql' | 'redis';

/** These sections consist of addresses and accounts, apart from the switches that are read below. */
const LAB_SECTIONS = ['server', 'auth', 'mcp', 'dashboard', 'tor', 'smtp', 'oauth2', 'payment_gateways'];
const STORE_SECTIONS = ['database', 'cache', 'response_cache'];

/** A port that is no number keeps a node from its store. */
const unusablePort = (section: Fields, key: string): Fields => (key in section && !isInteger(section[key]) ? { [key]: 'unusable' } : {});

const scalarOf = (value: unknown): unknown => (typeof value === 'object' ? null : value);

/** Returns which kind of store each section selects, with AISBF's defaults. */
export function storesIn(settings: Fields) {
  const { type: database = 'sqlite' } = fieldsOf(settings['database']);
  const { type = 'sqlite', redis_key_prefix: cachePrefix = 'aisbf:' } = fieldsOf(settings['cache']);
  const { backend = 'memory', redis_key_prefix: responsePrefix = 'aisbf:response:' } = fieldsOf(settings['response_cache']);
  return {
    mysql: { database: { type: scalarOf(database) } },
    redis: {
      cache: { type: scalarOf(type), redis_key_prefix: scalarOf(cachePrefix) },
      response_cache: { backend, redis_key_prefix: responsePrefix },
    },
  };
}

/**
 * Lists the stores that nodes use as their files say. A store is one of them if the cluster file declares it, or if the nodes' files differ
 * in it. Otherwise nothing can contradict the files, and the nodes share the lab's store, which holds its users and cooldowns.
 */
export function storesAsWritten(all: readonly Fields[], declared: readonly Store[]): readonly Store[] {
  const [first, ...others] = all.map(storesIn);
  const differs = (store: Store): boolean => others.some((stores) => !isEqual(stores[store], first?.[store]));
  const isUnknownDatabase = first !== undefined && first.mysql.database.type !== 'mysql' && first.mysql.database.type !== 'sqlite';
  return (['mysql', 'redis'] as const).filter(
    (store) => declared.includes(store) || differs(store) || (store === 'mysql' && isUnknownDatabase),
  );
}

/** A node that cannot read `server` or `auth` starts without authentication. */
function requiresToken({ server = {}, auth }: Fields): boolean {
  return isPlainObject(server) && isTruthy(fieldsOf(auth)['enabled']);
}

export function teamSettings(settings: Fields, models: ReleaseModels, asWritten: readonly Store[]): TeamSettings {
  const { mysql, redis } = storesIn(settings);
  const keepsRedis = asWritten.includes('redis');
  const responseCache = fieldsOf(settings['response_cache']);
  const { enabled = settings['response_cache'] != null, ttl, max_memory_cache } = responseCache;
  const { tokens } = fieldsOf(settings['auth']);
  return {
    requiresToken: requiresToken(settings),
    lacksTokens: !itemsOf(tokens).some((token) => typeof token === 'string' && token !== ''),
    servesMcp: isTruthy(fieldsOf(settings['mcp'])['enabled']),
    responseCache: omitUndefined({ enabled: asBoolean(enabled), ttl: asNumber(ttl), max_memory_cache: asNumber(max_memory_cache) }),
    sections: omit(fieldsOf(harmlessCopy(settings, FILE_SCHEMAS['aisbf.json'], models)), [...LAB_SECTIONS, ...STORE_SECTIONS]),
    stores: {
      database: { ...(asWritten.includes('mysql') && mysql.database), ...unusablePort(fieldsOf(settings['database']), 'mysql_port') },
      cache: { ...(keepsRedis && redis.cache), ...unusablePort(fieldsOf(settings['cache']), 'redis_port') },
      response_cache: keepsRedis ? redis.response_cache : {},
    },
  };
}
