import { withoutMsw } from 'fake-aisbf/net';
import { Redis } from 'ioredis';
import type { Endpoint } from '../net/endpoint.js';

const CONNECT_TIMEOUT_MS = 2_000;
const COMMAND_TIMEOUT_MS = 3_000;

/** Runs one command on the Redis database with that number. */
export type RedisCommands = (database: number, ...args: string[]) => Promise<unknown>;

export function sendRedis(name: string, getEndpoint: () => Endpoint): RedisCommands {
  return async (database, ...args) => {
    const [command, ...commandArgs] = args;
    if (command === undefined) throw new Error('Failed to send a command to Redis: none given. Please name one.');
    const client = new Redis({
      ...getEndpoint(),
      db: database,
      lazyConnect: true,
      enableReadyCheck: false,
      connectTimeout: CONNECT_TIMEOUT_MS,
      commandTimeout: COMMAND_TIMEOUT_MS,
      maxRetriesPerRequest: 0,
      retryStrategy: () => null,
    });
    // If the connection fails, ioredis rejects only with "Connection is closed.". The `error` event has the real cause.
    let connectionError: Error | undefined;
    client.on('error', (error) => {
      connectionError = error;
    });
    try {
      await withoutMsw(() => client.connect());
      return await client.call(command, ...commandArgs);
    } catch (error) {
      const cause = connectionError ?? error;
      // The message below adds its own full stop.
      const why = cause instanceof Error ? cause.message.replace(/\.$/, '') : String(cause);
      throw new Error(`Failed to send ${command} to Redis ${name}: ${why}. Please check that it runs and knows the command.`, { cause });
    } finally {
      client.disconnect();
    }
  };
}
