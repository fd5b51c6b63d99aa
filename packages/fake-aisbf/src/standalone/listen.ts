import { once } from 'node:events';
import { createServer } from 'node:http';
import { getRequestListener } from '@hono/node-server';
import { LOOPBACK } from '../net/loopback.js';
import { portOf } from '../net/port-hold.js';

export interface Listening {
  readonly url: string;
  close(): Promise<void>;
}

export async function listen(port: number, fetch: (request: Request) => Promise<Response>): Promise<Listening> {
  // The adapter must not replace the global Request and Response in the caller's process.
  const listener = getRequestListener(fetch, { overrideGlobalObjects: false });
  const server = createServer({ requestTimeout: 0 }, (request, response) => void listener(request, response));
  server.listen(port, LOOPBACK);
  await once(server, 'listening').catch((cause: unknown) => {
    throw new Error(
      `Failed to listen on port ${port}: ${cause instanceof Error ? cause.message : String(cause)}. Please choose another port.`,
      {
        cause,
      },
    );
  });
  return {
    url: `http://${LOOPBACK}:${portOf(server.address())}`,
    async close() {
      const closed = once(server, 'close');
      server.close();
      server.closeAllConnections();
      await closed;
    },
  };
}
