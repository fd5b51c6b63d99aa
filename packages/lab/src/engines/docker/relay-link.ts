import { randomUUID } from 'node:crypto';
import { once, setMaxListeners } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { createServer, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { pipeline } from 'node:stream';
import { connect, LOOPBACK, portOf } from 'fake-aisbf/net';
import { labScript } from '../../processes/package-files.js';
import { send } from '../../support/send.js';
import { startContainer } from './container.js';
import type { HostLink } from './host-link.js';
import type { LabNetwork } from './networks.js';

const RELAY_PORT = 1080;
const SCRIPT = '/relay.mjs';
const SOCKET_OPTIONS = { allowHalfOpen: true, noDelay: true };

function join(left: Socket, right: Socket): void {
  const destroyOnError = (error: Error | null): void => {
    if (error) for (const socket of [left, right]) socket.destroy();
  };
  pipeline(left, right, destroyOnError);
  pipeline(right, left, destroyOnError);
}

/**
 * Starts a container that takes this machine's place in the lab's networks. All traffic passes through its one mapped port.
 * Testcontainers' `exposeHostPorts` covers only one direction, and would show all nodes to MySQL and Redis under one address.
 */
export async function startRelayLink(labFolder: string, image: string, networks: readonly LabNetwork[]): Promise<HostLink> {
  const token = randomUUID();
  const container = await startContainer(labFolder, {
    part: 'lab-relay',
    image,
    networks,
    command: ['node', SCRIPT],
    env: { RELAY_PORT: String(RELAY_PORT), RELAY_TOKEN: token },
    copies: [{ path: labScript('docker/relay-main.js'), at: SCRIPT }],
    // The relay listens on the ephemeral ports of this machine's proxies, so its own connections must use other ports.
    sysctls: { 'net.ipv4.ip_local_port_range': '2000 30000' },
    ports: [RELAY_PORT],
    readyTimeoutMs: 60_000,
    ready: async (starting) => (await send(`http://${LOOPBACK}:${starting.published(RELAY_PORT)}/`, { timeoutMs: 2000 })).status === 401,
  });
  const closing = new AbortController();
  setMaxListeners(0, closing.signal);

  const callRelay = (method: 'CONNECT' | 'POST', path: string) =>
    request({
      method,
      path,
      headers: { authorization: `Bearer ${token}` },
      signal: closing.signal,
      createConnection: () => connect({ host: LOOPBACK, port: container.published(RELAY_PORT), ...SOCKET_OPTIONS }),
    }).end();

  /** Resolves with undefined if the target does not accept the connection. */
  const openTunnel = (target: string): Promise<Socket | undefined> =>
    new Promise((resolve) => {
      callRelay('CONNECT', target)
        .on('error', () => resolve(undefined))
        .on('connect', (_response, socket, head) => {
          socket.unshift(head);
          resolve(socket);
        });
    });

  return {
    isDirect: false,
    addressIn: (network) => container.addressIn(network),
    localAddressFor: () => LOOPBACK,
    async expose(port) {
      const connectionIds = await new Promise<IncomingMessage>((resolve, reject) => {
        callRelay('POST', `/${port}`)
          .on('response', resolve)
          .on('error', (cause) => reject(new Error(`Failed to relay port ${port}: ${cause.message}. Please try again.`, { cause })));
      });
      const lines = createInterface(connectionIds);
      // The response is aborted when the lab stops.
      lines.on('error', () => lines.close());
      lines.on('line', async (id) => {
        const tunnel = await openTunnel(id);
        if (tunnel !== undefined) join(tunnel, connect({ host: LOOPBACK, port, ...SOCKET_OPTIONS }));
      });
    },
    async reach(target) {
      const server = createServer(SOCKET_OPTIONS, async (client) => {
        client.on('error', () => client.destroy());
        const { host, port } = target();
        const tunnel = await openTunnel(`${host}:${port}`);
        if (tunnel !== undefined && !client.destroyed) return join(client, tunnel);
        tunnel?.destroy();
        client.resetAndDestroy();
      });
      await once(server.listen({ host: LOOPBACK, port: 0, signal: closing.signal }).unref(), 'listening');
      const endpoint = { host: LOOPBACK, port: portOf(server.address()) };
      return () => endpoint;
    },
    async isListening({ host, port }) {
      const tunnel = await openTunnel(`${host}:${port}`);
      tunnel?.destroy();
      return tunnel !== undefined;
    },
    close: async () => closing.abort(),
  };
}
