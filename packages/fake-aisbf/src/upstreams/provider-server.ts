import { once } from 'node:events';
import { createServer, type RequestListener, type Server } from 'node:http';
import { getRequestListener } from '@hono/node-server';
import { LOOPBACK } from '../net/loopback.js';
import { holdPort, type PortHold, portOf } from '../net/port-hold.js';
import { createProviderFetchHandler, readCompletionAt } from './handlers.js';
import type { ProviderState } from './provider-state.js';

/** The HTTP server of one fake provider. Its port stays reserved while it refuses connections. */
export interface ProviderServer {
  readonly port: number;
  open(): Promise<void>;
  /** Closes all connections and refuses new ones. */
  refuse(): Promise<void>;
}

export async function startProvider(state: ProviderState): Promise<ProviderServer> {
  const listener = providerListener(state);
  let server: Server | undefined = await listen(listener, 0);
  let portReservation: PortHold | undefined;
  const port = portOf(server.address());
  return {
    port,
    async open() {
      server ??= await listen(listener, port);
      portReservation?.release();
      portReservation = undefined;
    },
    async refuse() {
      if (server === undefined) return;
      server.close();
      server.closeAllConnections();
      server = undefined;
      portReservation = await holdPort(port);
    },
  };
}

async function listen(listener: RequestListener, port: number): Promise<Server> {
  const server = createServer({ keepAliveTimeout: 60_000, requestTimeout: 0 }, listener);
  server.listen(port, LOOPBACK);
  await once(server, 'listening');
  return server;
}

/** A node calls these paths if a provider's endpoint already ends in a part of what it appends. No real server has them. */
const DOUBLED_PATH = /^\/(v1\/api|api\/api|v1\/v1\/chat)\/|\/chat\/completions\/./;

export function providerListener(state: ProviderState): RequestListener {
  const respond = createProviderFetchHandler(state);
  const recordAndRespond = async (request: Request): Promise<Response> => {
    const { pathname } = new URL(request.url);
    const body: unknown = await request
      .clone()
      .json()
      .catch(() => undefined);
    const { model } = readCompletionAt(pathname, body);
    state.note({ path: pathname, model: model === '' ? null : model, fields: Object.keys(body ?? {}), body, at: Date.now() });
    return DOUBLED_PATH.test(pathname)
      ? Response.json({ error: { message: `no such path: ${pathname}` } }, { status: 404 })
      : respond(request);
  };
  // The adapter must not replace the global Request and Response, because the user's tests run in this process too.
  const listener = getRequestListener(recordAndRespond, { overrideGlobalObjects: false });
  return (request, response) => void listener(request, response);
}
