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

/** msw 2 does not end a body when its request is aborted, so an application's time-out would never end a stalled stream. */
function abortableWith(request: Request, response: Response): Response {
  if (response.body === null || response.headers.get('content-type')?.startsWith('text/event-stream') !== true) return response;
  // Under msw 3, only the end of the connection would delimit the body, and an abort would then crash the process in `fetch`.
  const headers = new Headers(response.headers);
  headers.set('transfer-encoding', 'chunked');
  const untilAborted = new TransformStream<Uint8Array, Uint8Array>({
    start: (controller) => request.signal.addEventListener('abort', () => controller.error(request.signal.reason)),
    // This reference keeps the request alive, without which its signal no longer fires.
    flush: () => request.signal.throwIfAborted(),
  });
  return new Response(response.body.pipeThrough(untilAborted), { status: response.status, headers });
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
  assertKnownOptions(options, ['url']);
  const address = nodeAddress(url);
  let node = await openInProcessNode(options);
  const stop = (): Promise<void> => node.close();
  return {
    handlers: [
      http.all(address.pattern, async ({ request }) => abortableWith(request, await node.respond(await address.withoutPrefix(request)))),
    ],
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
