import type { AisbfConfig } from './config.js';
import { isObject, type JsonObject } from './json.js';
import { MemoryStore } from './memory-store.js';
import { openRedis } from './redis-store.js';

export interface ResponseCache {
  readonly backend: 'redis' | 'memory' | 'off';
  get(key: string): Promise<JsonObject | undefined>;
  set(key: string, response: JsonObject): Promise<void>;
  close(): void;
}

const disabledCache: ResponseCache = { backend: 'off', get: async () => undefined, set: async () => {}, close: () => {} };

/** Stores the object itself, not a copy, so later changes to it appear in cache hits, as on real AISBF. */
function inMemory(settings: AisbfConfig['response_cache']): ResponseCache {
  const store = new MemoryStore<JsonObject>(settings.max_memory_cache);
  return {
    backend: 'memory',
    get: async (key) => store.get(key),
    set: async (key, response) => store.set(key, response, settings.ttl),
    close: () => {},
  };
}

/** If Redis is unavailable now, the node uses memory until the process ends. */
export async function openResponseCache(
  settings: AisbfConfig['response_cache'],
  log: (line: string) => void,
  retryDelays = true,
): Promise<ResponseCache> {
  if (!settings.enabled) return disabledCache;
  if (settings.backend === 'redis') {
    try {
      const redis = await openRedis(settings, retryDelays);
      log('Response cache initialized with Redis backend');
      return {
        backend: 'redis',
        async get(key) {
          const text = await redis.get(settings.redis_key_prefix + key);
          const response: unknown = text === null ? undefined : JSON.parse(text);
          return isObject(response) ? response : undefined;
        },
        set: (key, response) => redis.set(settings.redis_key_prefix + key, JSON.stringify(response), settings.ttl),
        close: () => redis.close(),
      };
    } catch (error) {
      log(`Redis initialization failed, falling back to memory cache: ${error instanceof Error ? error.message : String(error)}`);
    }
  }
  log(`Response cache initialized with memory backend (max: ${settings.max_memory_cache} items)`);
  return inMemory(settings);
}
