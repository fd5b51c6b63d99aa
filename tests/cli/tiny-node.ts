import { createServer, type RequestListener } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { holdPort } from 'fake-aisbf/net';

export const TINY_TOKEN = 'tiny-global-token-9b1e';

/** A minimal HTTP server that acts as a node. It is enough for a cluster file without stores and routes. */
export interface TinyNode extends AsyncDisposable {
  readonly url: string;
  /** The requests that it received, as `GET /path`. */
  readonly requests: readonly string[];
  /** The `traceparent` header of each request. */
  readonly traceparents: readonly (string | undefined)[];
}

const LISTING = { object: 'list', data: [{ id: 'p/m', object: 'model', created: 1, owned_by: 'p' }] };
const ROOT = { message: 'AI Proxy Server is running', providers: ['p'], rotations: [], autoselect: [] };
const PUBLIC_PAGES: Readonly<Record<string, unknown>> = {
  '/': ROOT,
  '/api/models': LISTING,
  '/api/v1/models': LISTING,
};
const PROTECTED_PAGES: Readonly<Record<string, unknown>> = {
  '/health': { status: 'ok' },
  '/version': { version: '0.99.87' },
  '/v1/models': LISTING,
  '/api/v1/providers': { providers: { p: { endpoint: 'http://p.test', type: 'ollama' } } },
  '/api/rotations': {},
  '/api/autoselect': {},
};

/** The listings below the user's own path. */
const USER_PAGES: Readonly<Record<string, unknown>> = {
  providers: { providers: { home: {} } },
  rotations: { rotations: { mine: {}, everyones: { source: 'global' } } },
  autoselects: { autoselects: {} },
};

function responseToUser(path: string, name: string): { readonly status: number; readonly body: unknown } {
  if (!path.startsWith(`/api/u/${name}/`)) return { status: 403, body: { error: 'User tokens cannot access global endpoints.' } };
  const rest = path.slice(`/api/u/${name}/`.length);
  if (rest === 'none/models')
    return { status: 400, body: { detail: "Invalid config type. Use 'providers', 'rotations', or 'autoselects'" } };
  return rest in USER_PAGES ? { status: 200, body: USER_PAGES[rest] } : { status: 404, body: { detail: 'Not Found' } };
}

export interface TinyNodeOptions {
  /** If false, its model listings are malformed. */
  readonly models?: false;
  /** It never responds to this path. */
  readonly silentOn?: string;
  /** Its Server header. */
  readonly banner?: string;
  /** The only global token that it accepts. */
  readonly token?: string;
  /** A user whose token it accepts. */
  readonly user?: { readonly name: string; readonly token: string };
  /** Rotations that its public page names. */
  readonly rotations?: readonly string[];
  /** Bodies that replace or add to those of its pages, by path. */
  readonly pages?: Readonly<Record<string, unknown>>;
  /** It serves https with this certificate. */
  readonly tls?: { readonly cert: string; readonly key: string };
  /** The local address to listen on. The default is loopback. */
  readonly address?: string;
  /** A port that the caller has reserved. The default is any free port. */
  readonly port?: number;
  /** Headers of every response. */
  readonly headers?: Readonly<Record<string, string>>;
}

function responseTo(path: string, authorization: string | undefined, token: string): { readonly status: number; readonly body: unknown } {
  if (path in PUBLIC_PAGES) return { status: 200, body: PUBLIC_PAGES[path] };
  if (authorization === undefined) return { status: 401, body: { error: 'Missing or invalid Authorization header.' } };
  if (authorization !== `Bearer ${token}`) return { status: 403, body: { error: 'Invalid authentication token' } };
  // The node has no routes, so it receives only chats with an empty body.
  if (path === '/api/v1/chat/completions')
    return { status: 422, body: { detail: [{ type: 'missing', loc: ['body', 'model'], msg: 'Field required' }] } };
  return path in PROTECTED_PAGES ? { status: 200, body: PROTECTED_PAGES[path] } : { status: 404, body: { detail: 'Not Found' } };
}

/** Starts a tiny node on a free port. */
export async function startTinyNode(options: TinyNodeOptions = {}): Promise<TinyNode> {
  const requests: string[] = [];
  const traceparents: (string | undefined)[] = [];
  const respond: RequestListener = (request, response) => {
    requests.push(`${request.method} ${request.url}`);
    traceparents.push(request.headers['traceparent']?.toString());
    const path = (request.url ?? '').split('?')[0] ?? '';
    if (path === options.silentOn) return;
    const page = options.pages?.[path];
    if (page !== undefined) return void response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(page));
    const { user } = options;
    const isUser = user !== undefined && request.headers.authorization === `Bearer ${user.token}`;
    const { status, body } = isUser
      ? responseToUser(path ?? '', user.name)
      : responseTo(path, request.headers.authorization, options.token ?? TINY_TOKEN);
    response.writeHead(status, {
      'content-type': 'application/json',
      ...options.headers,
      ...(options.banner === undefined ? {} : { server: options.banner }),
    });
    const shown = body === PUBLIC_PAGES['/'] ? { ...ROOT, rotations: options.rotations ?? [] } : body;
    response.end(JSON.stringify(options.models === false && body === LISTING ? { data: 'none' } : shown));
  };
  const server = options.tls === undefined ? createServer(respond) : createTlsServer(options.tls, respond);
  await new Promise<void>((resolve) => server.listen(options.port ?? 0, options.address ?? '127.0.0.1', resolve));
  const address: AddressInfo | string | null = server.address();
  if (address === null || typeof address === 'string') throw new Error('the server has no port');
  return {
    url: `${options.tls === undefined ? 'http' : 'https'}://${options.address ?? '127.0.0.1'}:${address.port}`,
    requests,
    traceparents,
    async [Symbol.asyncDispose]() {
      server.closeAllConnections();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}

/** Starts a tiny node that a test can stop. Its port stays reserved, because another test's server could take a free one. */
export async function startStoppableNode(): Promise<TinyNode & { stop(): Promise<void> }> {
  const { port, release } = await holdPort();
  const node = await startTinyNode({ port });
  const stop = async (): Promise<void> => node[Symbol.asyncDispose]();
  return { ...node, stop, [Symbol.asyncDispose]: () => stop().finally(release) };
}

/** Returns the text of a cluster file for these nodes. The token comes from `$TINY_TOKEN`. */
export function tinyClusterFile(nodes: readonly TinyNode[], identity = true): string {
  const lines = [
    'name: tiny',
    'contract: aisbf-0.99',
    'nodes:',
    ...nodes.map(({ url }, index) => `  - { id: n${index + 1}, url: "${url}" }`),
  ];
  if (identity) lines.push('identities:', `  - { id: ops, kind: global, token: "\${TINY_TOKEN}" }`);
  return `${lines.join('\n')}\n`;
}
