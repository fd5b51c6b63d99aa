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
const RETRY_PAUSE_MS = 50;

/** Connects, and retries while the requested local port is in use. */
async function dialWithRetries(options: Parameters<typeof dial>[0]): Promise<Socket> {
  const deadline = Date.now() + PORT_BUSY_TIMEOUT_MS;
  for (;;) {
    try {
      return await dial(options);
    } catch (error) {
      const isTaken = error instanceof Error && 'code' in error && error.code === 'EADDRINUSE';
      if (options.localPort === undefined || !isTaken || Date.now() > deadline) throw error;
      await sleep(RETRY_PAUSE_MS);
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
const MAX_PORT_TRIES = 50;

/**
 * Connects from a free port that Docker will not use soon. Docker publishes ports in order, from the bottom of the ephemeral range, and can
 * take a port even if we have reserved it. So this reconnects until the system assigns a port that is high enough.
 */
async function dialAboveDockerPorts(options: Parameters<typeof dial>[0]): Promise<Socket> {
  const range = await readFile(PORT_RANGE, 'utf8').catch(() => undefined); // Only Linux has it.
  const lowest = range === undefined ? 0 : Number.parseInt(range, 10) + PORTS_LEFT_TO_DOCKER;
  let socket = await dialWithRetries(options);
  for (let tries = 1; tries < MAX_PORT_TRIES && (socket.localPort ?? 0) < lowest; tries++) {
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
  const peerServer = createServer((socket) => socket.on('error', () => undefined).unref());
  peerServer.unref();
  peerServer.listen(0, host);
  await once(peerServer, 'listening');
  const from = { host, port: portOf(peerServer.address()), localAddress: host };
  const holding = port === undefined ? dialAboveDockerPorts(from) : dialWithRetries({ ...from, localPort: port });
  const socket = await holding.catch((cause: unknown) => {
    peerServer.close();
    throw new Error(`Failed to hold port ${port}: it is in use. Please free it or choose another.`, { cause });
  });
  socket.on('error', () => undefined).unref();
  const held = socket.localPort;
  if (held === undefined) throw new Error('Failed to hold a port: the connection closed at once. Please try again.');
  return {
    port: held,
    release() {
      socket.resetAndDestroy();
      peerServer.close();
    },
  };
}

/** The port of a listening TCP server. */
export function portOf(address: AddressInfo | string | null): number {
  if (address === null || typeof address === 'string')
    throw new Error('Failed to read a port: the server does not listen on TCP. Please start it first.');
  return address.port;
}
