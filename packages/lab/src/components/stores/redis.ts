import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { holdPort, LOOPBACK } from 'fake-aisbf/net';
import { startChild } from '../../processes/child.js';
import type { LabWatchdog } from '../../processes/watchdog.js';
import { safeName } from '../../support/safe-name.js';
import type { Endpoint } from '../net/endpoint.js';
import { sendRedis } from './redis-commands.js';
import { findRedisServer } from './store-programs.js';

export interface RedisOptions {
  readonly name: string;
  /** The default is a free port. */
  readonly port?: number;
  /** The path of the server program. By default the installed one is used. */
  readonly program?: string | undefined;
  /** Further arguments of the server. */
  readonly args?: readonly string[];
}

/** A running Redis or Valkey server of the lab. */
export interface RedisServer {
  readonly endpoint: Endpoint;
  /** Runs one command on database 0, for example `command('SET', 'a', '1')`. */
  command(...args: string[]): Promise<unknown>;
  /** Runs one command on the database with that number. */
  commandIn(database: number, ...args: string[]): Promise<unknown>;
  stop(): Promise<void>;
  /** Starts the stopped server again on the same port, without its keys. */
  start(): Promise<void>;
  /** Suspends the server until {@link thaw} is called. */
  freeze(): void | Promise<void>;
  thaw(): void | Promise<void>;
}

const READY_TIMEOUT_MS = 15_000;

/**
 * Starts a Redis server on loopback that keeps nothing on disk.
 * @param watchdog owns the lab's folder, and kills the server when the lab ends
 * @throws if no server program is installed, or if the server does not start
 */
export async function startRedis(watchdog: LabWatchdog, options: RedisOptions): Promise<RedisServer> {
  const { name } = options;
  const program = options.program ?? findRedisServer();
  if (program === undefined) {
    throw new Error('Failed to find a Redis server: redis-server is not in PATH or /usr/bin. Please install redis-server.');
  }
  // The port stays reserved until the lab ends, so that the server can be restarted on it.
  const reservedPort = await holdPort(options.port);
  watchdog.onRelease(reservedPort.release);
  const { port } = reservedPort;
  const folder = join(watchdog.dir, safeName(name));
  await mkdir(folder, { recursive: true });

  const endpoint: Endpoint = { host: LOOPBACK, port };
  const commandIn = sendRedis(name, () => endpoint);
  const startServer = () =>
    startChild({
      name,
      command: program,
      // Protected mode would reject the nodes' addresses (127.0.1.N). The server still listens on loopback only.
      args: [
        '--port',
        String(port),
        '--bind',
        LOOPBACK,
        '--protected-mode',
        'no',
        '--save',
        '',
        '--appendonly',
        'no',
        '--dir',
        folder,
        ...(options.args ?? []),
      ],
      env: { PATH: process.env['PATH'], LC_ALL: 'C' },
      cwd: folder,
      watchdog,
      ready: async () => (await commandIn(0, 'PING')) === 'PONG',
      readyTimeoutMs: READY_TIMEOUT_MS,
    });

  let server = await startServer();
  return {
    endpoint,
    command: (...args) => commandIn(0, ...args),
    commandIn,
    stop: () => server.stop(),
    async start() {
      if (!server.alive()) server = await startServer();
    },
    freeze: () => server.freeze(),
    thaw: () => server.thaw(),
  };
}
