import type { RedisServer } from '../../components/stores/redis.js';
import { sendRedis } from '../../components/stores/redis-commands.js';
import type { ContainerComponent, ContainerContext } from './container-context.js';
import { storeCommandLine } from './settings.js';
import { type StoreContainer, startStoreContainer } from './store-container.js';
import { REDIS_PORT } from './store-ports.js';

const READY_TIMEOUT_MS = 30_000;
const DEFAULT_DATABASE = 0;

export async function startRedisContainer(context: ContainerContext, component: ContainerComponent): Promise<RedisServer & StoreContainer> {
  const store = await startStoreContainer(context, component, {
    port: REDIS_PORT,
    command: storeCommandLine(component.image.role),
    readyTimeoutMs: READY_TIMEOUT_MS,
    async ready(endpoint) {
      const sendCommand = sendRedis(component.name, () => endpoint);
      return (await sendCommand(DEFAULT_DATABASE, 'PING')) === 'PONG';
    },
  });
  const commandIn = sendRedis(component.name, () => store.endpoint);
  return { ...store, commandIn, command: (...args) => commandIn(DEFAULT_DATABASE, ...args) };
}
