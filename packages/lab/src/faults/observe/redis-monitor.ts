import type { Socket } from 'node:net';
import { connect, withoutMsw } from 'fake-aisbf/net';
import { Redis } from 'ioredis';
import type { Endpoint } from '../../components/net/endpoint.js';
import { parseMonitorLine, type RedisCommand } from './monitor-line.js';

/**
 * Returns the commands that Redis receives while `during` runs, using MONITOR.
 *
 * It uses a raw socket, because ioredis 6.0.0 enters monitor mode slightly after Redis does, and fails ("Command queue state error")
 * if another client's command arrives in the same packet as the OK.
 * @throws if Redis is unreachable, refuses MONITOR or disconnects early, or if `during` throws
 */
export async function watchRedis(endpoint: Endpoint, during: () => Promise<unknown>): Promise<readonly RedisCommand[]> {
  const socket = connect(endpoint);
  const endMarker = `lab:end-of-watch:${process.pid}:${performance.now()}`;
  const toWatchError = (cause: unknown) => {
    const reason = cause instanceof Error ? cause.message : String(cause);
    const failure = `Failed to watch Redis at ${endpoint.host}:${endpoint.port}: ${reason}`;
    return new Error(`${failure}. Please check that it is running and allows MONITOR.`, { cause });
  };
  try {
    const lines = linesOf(socket);
    socket.write('MONITOR\r\n');
    const { value } = await lines.next().catch((cause: unknown) => Promise.reject(toWatchError(cause)));
    if (value !== '+OK') throw toWatchError(value ?? 'it closed the connection');
    // The error is caught here and thrown below. Otherwise it would be an unhandled rejection while `during` runs.
    const collecting = commandsUntil(endMarker, lines).catch((cause: unknown) => toWatchError(cause));
    await during();
    await sendEndMarker(endpoint, endMarker);
    const result = await collecting;
    if (result instanceof Error) throw result;
    return result;
  } finally {
    socket.destroy();
  }
}

async function* linesOf(socket: Socket): AsyncGenerator<string, undefined> {
  let partialLine = '';
  for await (const chunk of socket.setEncoding('latin1')) {
    const lines = `${partialLine}${chunk}`.split('\r\n');
    partialLine = lines.pop() ?? '';
    yield* lines;
  }
  return undefined;
}

async function commandsUntil(endMarker: string, lines: AsyncIterable<string>): Promise<readonly RedisCommand[]> {
  const commands: RedisCommand[] = [];
  for await (const line of lines) {
    const command = parseMonitorLine(line);
    if (command === undefined) throw new Error(`it sent the unexpected line ${JSON.stringify(line)}`);
    if (command.key === endMarker) return commands;
    commands.push(command);
  }
  throw new Error('it closed the connection');
}

/** Sends a command with the marker as its key. MONITOR reports in order, so all earlier commands arrive before this one. */
async function sendEndMarker(endpoint: Endpoint, key: string): Promise<void> {
  const client = withoutMsw(() => new Redis({ host: endpoint.host, port: endpoint.port, maxRetriesPerRequest: 1, commandTimeout: 5000 }));
  try {
    await client.exists(key);
  } finally {
    client.disconnect();
  }
}

const WRITE_COMMANDS = ['SET', 'SETEX', 'PSETEX', 'SETNX'];

/** Returns the response-cache keys that one host wrote. AISBF's keys for cached responses contain `endpoint:`. */
export function responseKeysWrittenByHost(commands: readonly RedisCommand[], host: string): readonly string[] {
  const writes = commands.filter((entry) => entry.host === host && WRITE_COMMANDS.includes(entry.command));
  return writes.map(({ key }) => key).filter((key) => key.includes('endpoint:'));
}
