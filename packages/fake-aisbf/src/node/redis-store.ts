import type { AisbfConfig } from './config.js';

export interface RedisStore {
  get(key: string): Promise<string | null>;
  set(key: string, value: string, ttlSeconds: number): Promise<void>;
  delete(key: string): Promise<void>;
  close(): void;
}

type RedisSettings = Pick<AisbfConfig['cache'], 'redis_host' | 'redis_port' | 'redis_db' | 'redis_password'>;

/** @throws if Redis does not respond; the caller then falls back to memory until the process ends */
export async function openRedis(settings: RedisSettings, retryDelays: boolean): Promise<RedisStore> {
  const { Redis } = await import('ioredis');
  const redis = new Redis({
    host: settings.redis_host,
    port: settings.redis_port,
    db: settings.redis_db,
    ...(settings.redis_password ? { password: settings.redis_password } : {}),
    lazyConnect: true,
    connectTimeout: 5_000,
    maxRetriesPerRequest: retryDelays ? 2 : 0,
    // During an outage each cache call is slow, but the client keeps reconnecting and recovers by itself.
    retryStrategy: (times) => (retryDelays ? Math.min(times * 200, 1_000) : 2),
  });
  // Each failed command rejects anyway. Without a listener, ioredis would also print the error.
  redis.on('error', () => {});
  try {
    await Promise.race([redis.connect(), rejectAfter(5_000)]);
    await Promise.race([redis.ping(), rejectAfter(5_000)]);
  } catch (error) {
    redis.disconnect();
    throw error;
  }
  return {
    get: (key) => redis.get(key),
    async set(key, value, ttlSeconds) {
      await redis.set(key, value, 'EX', ttlSeconds);
    },
    async delete(key) {
      await redis.del(key);
    },
    close: () => redis.disconnect(),
  };
}

function rejectAfter(ms: number): Promise<never> {
  return new Promise((_, reject) => {
    setTimeout(() => reject(new Error('Timeout connecting to server')), ms).unref();
  });
}
