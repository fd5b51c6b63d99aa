import type { FakeAisbf, FakeAisbfOptions } from './fake-aisbf.js';
import { openInProcessNode } from './in-process-node.js';
import { assertKnownOptions } from './known-options.js';
import { listen } from './listen.js';
import { clientOptionsAt } from './users.js';

/**
 * Starts a fake AISBF node with fake providers in this process, on loopback. It needs no database, no Redis and no files.
 *
 * @example
 * import { startFakeAisbf } from 'aisbf-check/fake';
 * import OpenAI from 'openai';
 *
 * await using node = await startFakeAisbf();
 * const client = new OpenAI(node.clientOptions());
 * await client.chat.completions.create({ model: 'rotation/chat', messages: [{ role: 'user', content: 'Hello' }] });
 */
export async function startFakeAisbf(options: FakeAisbfOptions = {}): Promise<FakeAisbf> {
  assertKnownOptions(options);
  const { respond, close, ...controls } = await openInProcessNode(options);
  const server = await listen(options.port ?? 0, respond).catch(async (error: unknown) => {
    await close();
    throw error;
  });
  let stopped: Promise<void> | undefined;
  const stop = (): Promise<void> => {
    stopped ??= Promise.all([close(), server.close()]).then(() => undefined);
    return stopped;
  };
  return {
    ...controls,
    url: server.url,
    clientOptions: (username) => clientOptionsAt(server.url, username, options.user),
    stop,
    [Symbol.asyncDispose]: stop,
  };
}
