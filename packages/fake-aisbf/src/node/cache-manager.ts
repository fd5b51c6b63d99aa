import type { AisbfConfig } from './config.js';
import { MemoryStore } from './memory-store.js';
import { openRedis } from './redis-store.js';

/** The cache of provider states. With Redis, all nodes share it; any other backend is local to the node. */
export interface CacheManager {
  readonly backend: 'redis' | 'local';
  /** Returns the stored value, or undefined if there is none or the cache is unavailable. */
  get(key: string): Promise<unknown>;
  set(key: string, value: number | boolean, ttlSeconds: number): Promise<void>;
  delete(key: string): Promise<void>;
  close(): void;
}

/** A stored value is a zero byte followed by JSON. */
const JSON_PREFIX = '\0';

function parse(text: string | null): unknown {
  return text?.startsWith(JSON_PREFIX) ? JSON.parse(text.slice(JSON_PREFIX.length)) : undefined;
}

function localCache(): CacheManager {
  const store = new MemoryStore<number | boolean>();
  return {
    backend: 'local',
    get: async (key) => store.get(key),
    set: async (key, value, ttl) => store.set(key, value, ttl),
    delete: async (key) => store.delete(key),
    close: () => {},
  };
}

/** Real AISBF connects at first use; the fake connects at startup, with the same outcome. */
export async function openCacheManager(
  settings: AisbfConfig['cache'],
  log: (line: string) => void,
  retryDelays = true,
): Promise<CacheManager> {
  if (settings.type !== 'redis') {
    log(`Cache manager initialized with ${settings.type} backend`);
    return localCache();
  }
  const prefix = settings.redis_key_prefix;
  try {
    const redis = await openRedis(settings, retryDelays);
    log('Cache manager initialized with redis backend');
    return {
      backend: 'redis',
      get: async (key) => parse(await redis.get(prefix + key)),
      set: (key, value, ttl) => redis.set(prefix + key, JSON_PREFIX + JSON.stringify(value), ttl),
      delete: (key) => redis.delete(prefix + key),
      close: () => redis.close(),
    };
  } catch (error) {
    log(`Redis cache initialization failed, falling back to SQLite: ${error instanceof Error ? error.message : String(error)}`);
    return localCache();
  }
}
