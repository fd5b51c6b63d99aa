import { once } from 'node:events';
import { createServer } from 'node:http';

/** An empty package registry that records the requested paths. */
export interface Registry extends AsyncDisposable {
  readonly url: string;
  readonly requested: readonly string[];
}

export async function startEmptyRegistry(): Promise<Registry> {
  const requested: string[] = [];
  const server = createServer((request, response) => {
    requested.push(request.url ?? '');
    response.writeHead(404).end();
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  if (address === null || typeof address === 'string') throw new Error('the registry has no port');
  return {
    url: `http://127.0.0.1:${address.port}/`,
    requested,
    async [Symbol.asyncDispose]() {
      server.closeAllConnections();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}
