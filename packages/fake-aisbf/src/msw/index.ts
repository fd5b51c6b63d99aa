import { createRequire } from 'node:module';
import { http, type RequestHandler } from 'msw';
import type { FakeAisbfOptions, FakeNodeControls } from '../standalone/fake-aisbf.js';
import { openInProcessNode } from '../standalone/in-process-node.js';
import { assertKnownOptions } from '../standalone/known-options.js';
import { clientOptionsAt } from '../standalone/users.js';
import { nodeAddress } from './node-address.js';

export interface MockAisbfOptions extends Omit<FakeAisbfOptions, 'port'> {
  /** The address that your application calls, with or without `/api/v1`. The default is `http://aisbf.test`. */
  readonly url?: string | undefined;
}

/** A fake node without a port: msw hands it every request to its URL. */
export interface MockAisbf extends FakeNodeControls, AsyncDisposable {
  /** Pass these to `setupServer` or `server.use`. They ignore requests to other addresses. */
  readonly handlers: readonly RequestHandler[];
  /** Resets the providers and clears the received requests, cached responses and cooldowns. Call it after each test. The handlers stay valid. */
  reset(): Promise<void>;
  /** Frees the node's memory. Nothing keeps the process alive if you do not call it. */
  stop(): Promise<void>;
}

const MIN_MSW_MAJOR = 3;

/** The peer range admits an older msw, because npm would otherwise refuse to install the commands beside it. */
function assertCurrentMsw(): void {
  const { version }: { version: string } = createRequire(import.meta.url)('msw/package.json');
  if (Number.parseInt(version, 10) < MIN_MSW_MAJOR)
    throw new Error(`Failed to mock AISBF: msw ${version} is too old. Please update to msw ${MIN_MSW_MAJOR}, or call startFakeAisbf.`);
}

/** Under msw, only the end of the connection would delimit a stream, and an abort would then crash the process in `fetch`. */
function chunked(response: Response): Response {
  if (response.headers.get('content-type')?.startsWith('text/event-stream') !== true) return response;
  const headers = new Headers(response.headers);
  headers.set('transfer-encoding', 'chunked');
  return new Response(response.body, { status: response.status, headers });
}

/**
 * Creates the msw request handlers of a fake AISBF node with fake providers. It is the node of `startFakeAisbf`, without a port.
 *
 * ```ts
 * const node = await mockAisbf({ url: 'https://aisbf.example.com' });
 * const server = setupServer(...node.handlers);
 * ```
 */
export async function mockAisbf({ url = 'http://aisbf.test', ...options }: MockAisbfOptions = {}): Promise<MockAisbf> {
  assertCurrentMsw();
  assertKnownOptions(options, ['url']);
  const address = nodeAddress(url);
  let node = await openInProcessNode(options);
  const stop = (): Promise<void> => node.close();
  return {
    handlers: [http.all(address.pattern, async ({ request }) => chunked(await node.respond(await address.withoutPrefix(request))))],
    url: address.url,
    globalToken: node.globalToken,
    models: node.models,
    user: node.user,
    clientOptions: (username) => clientOptionsAt(address.url, username, options.user),
    requests: () => node.requests(),
    behave: (behaviour, provider) => node.behave(behaviour, provider),
    script: (rules) => node.script(rules),
    async reset() {
      const previousNode = node;
      node = await openInProcessNode(options);
      await previousNode.close();
    },
    stop,
    [Symbol.asyncDispose]: stop,
  };
}
