import { once } from 'node:events';
import { createServer, type RequestListener, type Server } from 'node:http';
import { LOOPBACK, portOf } from 'fake-aisbf/net';

export interface ListeningServer {
  readonly server: Server;
  readonly port: number;
  close(): Promise<void>;
}

export async function listenOnLoopback(listener: RequestListener, host: string = LOOPBACK): Promise<ListeningServer> {
  const server = createServer({ keepAliveTimeout: 60_000, requestTimeout: 0 }, listener);
  server.listen(0, host);
  await once(server, 'listening');
  return {
    server,
    port: portOf(server.address()),
    async close() {
      if (!server.listening) return;
      const closed = once(server, 'close');
      server.close();
      server.closeAllConnections();
      await closed;
    },
  };
}
