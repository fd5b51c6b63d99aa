import type { RedisServer } from '../stores/redis.js';
import { sendRedis } from '../stores/redis-commands.js';
import type { ContainerComponent, ContainerContext } from './container-context.js';
import { storeSettings } from './settings.js';
import { type StoreContainer, startStore } from './store-container.js';
import { REDIS_PORT } from './store-ports.js';

const READY_TIMEOUT_MS = 30_000;

/** Starts Redis or Valkey in a container, without persistence. */
export async function startRedisContainer(context: ContainerContext, part: ContainerComponent): Promise<RedisServer & StoreContainer> {
  const store = await startStore(context, part, {
    port: REDIS_PORT,
    command: storeSettings(part.image.role),
    readyTimeoutMs: READY_TIMEOUT_MS,
    ready: async (endpoint) => (await sendRedis(part.name, () => endpoint)(0, 'PING')) === 'PONG',
  });
  const commandIn = sendRedis(part.name, () => store.endpoint);
  return { ...store, commandIn, command: (...args) => commandIn(0, ...args) };
}
