import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { LOOPBACK } from './loopback.js';

/** A reserved port: the system does not assign it as a free port, but a server that knows its number can listen on it. */
export interface PortHold {
  readonly port: number;
  release(): void;
}

/** An outgoing connection may have taken the port while it was not reserved. It should have ended within this time. */
const PORT_BUSY_TIMEOUT_MS = 10_000;

async function dialWithRetries(options: Parameters<typeof dial>[0]): Promise<Socket> {
  const deadline = Date.now() + PORT_BUSY_TIMEOUT_MS;
  for (;;) {
    try {
      return await dial(options);
    } catch (error) {
      const isTaken = error instanceof Error && 'code' in error && error.code === 'EADDRINUSE';
      if (options.localPort === undefined || !isTaken || Date.now() > deadline) throw error;
      await sleep(50);
    }
  }
}

async function dial(options: { host: string; port: number; localAddress: string; localPort?: number }): Promise<Socket> {
  const socket = connect(options);
  await once(socket, 'connect');
  return socket;
}

const PORT_RANGE = '/proc/sys/net/ipv4/ip_local_port_range';
/** This is more ports than the containers of one test run publish. */
const PORTS_LEFT_TO_DOCKER = 4_096;
const MAX_DRAWS = 50;

/**
 * Connects from a port that Docker will not use soon. Docker publishes ports in order, from the bottom of the ephemeral range, and binds them
 * as a server does, so our reservation would not stop it.
 */
async function dialAboveDockerPorts(options: Parameters<typeof dial>[0]): Promise<Socket> {
  const range = await readFile(PORT_RANGE, 'utf8').catch(() => undefined); // Only Linux has it.
  const lowest = range === undefined ? 0 : Number.parseInt(range, 10) + PORTS_LEFT_TO_DOCKER;
  let socket = await dialWithRetries(options);
  for (let draws = 1; draws < MAX_DRAWS && (socket.localPort ?? 0) < lowest; draws++) {
    socket.on('error', () => undefined).resetAndDestroy();
    socket = await dialWithRetries(options);
  }
  return socket;
}

/**
 * Reserves a loopback port by opening an outgoing connection from it. The system then does not assign it as a free port, and connections to it
 * are refused, but a server can still listen on it (servers set SO_REUSEADDR). This lets a server start or restart on a known port without
 * a race against other processes.
 * @param port the port to reserve; the default is any free port
 * @param host an address of this machine
 */
export async function holdPort(port?: number, host: string = LOOPBACK): Promise<PortHold> {
  const sink = createServer((socket) => socket.on('error', () => undefined).unref());
  sink.unref();
  sink.listen(0, host);
  await once(sink, 'listening');
  const from = { host, port: portOf(sink.address()), localAddress: host };
  const holding = port === undefined ? dialAboveDockerPorts(from) : dialWithRetries({ ...from, localPort: port });
  const socket = await holding.catch((cause: unknown) => {
    sink.close();
    throw new Error(`Failed to hold port ${port}: it is in use. Please free it or choose another.`, { cause });
  });
  socket.on('error', () => undefined).unref();
  const held = socket.localPort;
  if (held === undefined) throw new Error('Failed to hold a port: the connection closed at once. Please try again.');
  return {
    port: held,
    release() {
      socket.resetAndDestroy();
      sink.close();
    },
  };
}

/** The port of a listening TCP server. */
export function portOf(address: AddressInfo | string | null): number {
  if (address === null || typeof address === 'string')
    throw new Error('Failed to read a port: the server does not listen on TCP. Please start it first.');
  return address.port;
}
