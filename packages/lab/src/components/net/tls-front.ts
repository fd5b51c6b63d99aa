import { once } from 'node:events';
import type { Socket } from 'node:net';
import { createServer } from 'node:tls';
import { connect, LOOPBACK, portOf } from 'fake-aisbf/net';
import type { CertificateAndKey } from './certificate.js';
import type { Endpoint } from './endpoint.js';

/** A proxy that terminates TLS in front of a plain TCP server, as a proxy on a node's machine would. */
export interface TlsFront {
  readonly port: number;
  close(): void;
}

function pipeUntilClosed(source: Socket, destination: Socket): void {
  source.pipe(destination);
  source.on('error', () => destination.destroy());
  source.once('close', () => destination.destroy());
}

/** The proxy does not keep this process alive. */
export async function startTlsFront(to: Endpoint, certificateAndKey: CertificateAndKey): Promise<TlsFront> {
  const openSockets = new Set<Socket>();
  const server = createServer(certificateAndKey, (client) => {
    const upstream = connect({ ...to, noDelay: true });
    pipeUntilClosed(client, upstream);
    pipeUntilClosed(upstream, client);
  });
  server.on('connection', (socket) => {
    openSockets.add(socket);
    socket.once('close', () => openSockets.delete(socket));
  });
  // Clients are expected to reject some of the lab's certificates.
  server.on('tlsClientError', () => undefined);
  server.unref();
  server.listen(0, LOOPBACK);
  await once(server, 'listening');
  return {
    port: portOf(server.address()),
    close() {
      server.close();
      for (const socket of openSockets) socket.destroy();
    },
  };
}
