/** The fake AI providers of docker/compose.yaml. All share the port given as the argument, and the Host header selects one. */
import { createServer } from 'node:http';
import process from 'node:process';
import { providerListener } from 'fake-aisbf/provider-server';
import { ProviderState } from 'fake-aisbf/upstreams';
import { byHandSpec } from './addresses.js';

const spec = byHandSpec();
const userProviders = spec.identities.map((identity) => identity.own).filter((provider) => provider !== undefined);
const listenersByHost = new Map(
  [...spec.providers, ...userProviders].map(({ id, host }) => [host, providerListener(new ProviderState(id))]),
);

createServer({ requestTimeout: 0 }, (request, response) => {
  const listener = listenersByHost.get((request.headers.host ?? '').replace(/:\d+$/, ''));
  if (listener === undefined) response.writeHead(404).end();
  else listener(request, response);
}).listen(Number(process.argv[2]), '0.0.0.0');

// PID 1 of a container ignores the signals for which it has no handler.
for (const signal of ['SIGTERM', 'SIGINT'] as const) process.once(signal, () => process.exit(0));
