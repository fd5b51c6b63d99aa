import { once } from 'node:events';
import { createServer } from 'node:http';
import { portOf } from '../../packages/fake-aisbf/src/net/port-hold.js';
import { providerListener } from '../../packages/fake-aisbf/src/upstreams/provider-server.js';
import { ProviderState } from '../../packages/fake-aisbf/src/upstreams/provider-state.js';

const SERVED_PATH =
  /^((\/gateway)?((\/v1)?\/(chat\/completions|responses)|\/api\/generate)$|\/v1(beta)?\/.+:(generate|streamGenerate)Content)/;

/** Starts a provider that answers chats at a fixed list of paths, so that it does not share the lab's idea of a wrong one. Returns its URL. */
export async function startStrictProvider(id: string): Promise<string> {
  const respond = providerListener(new ProviderState(id));
  const server = createServer({ keepAliveTimeout: 60_000 }, (request, response) => {
    if (request.method !== 'POST' || SERVED_PATH.test(request.url ?? '')) respond(request, response);
    else response.writeHead(404, { 'content-type': 'application/json' }).end('{"error":{"message":"no such path"}}');
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `http://127.0.0.1:${portOf(server.address())}`;
}
