import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { LOOPBACK } from 'fake-aisbf/net';
import { UPSTREAM_HEADER } from '../../components/net/balancer-upstreams.js';
import { send } from '../../support/send.js';
import { IDLE_SECONDS, type ProxyConfig } from './start-proxy.js';

export const VARNISH_EXAMPLE = 'https://varnish-cache.org/docs/trunk/users-guide/vcl-backends.html';

/** Returns the arguments that point Varnish at its modules. A copy that was only unpacked, not installed, would not find them otherwise. */
function modulePath(binary: string): readonly string[] {
  const lib = join(binary, '../../lib');
  const found = readdirSync(lib)
    .map((architecture) => join(lib, architecture, 'varnish/vmods'))
    .find(existsSync);
  return found === undefined ? [] : ['-p', `vmod_path=${found}`];
}

interface VarnishOptions {
  /** Statements of `vcl_recv`, before the built-in ones. */
  readonly receive?: string;
  /** Further attributes of each backend. */
  readonly backend?: string;
}

export const varnish = ({ receive = '', backend = '' }: VarnishOptions = {}): ProxyConfig => ({
  program: 'varnish',
  fileName: 'default.vcl',
  identifiesUpstreamBy: 'name',
  args: ({ listen, folder, file, binary }) => [
    // Varnish runs in the foreground, without a jail or management port, and with little memory and few threads.
    ...'-j none -F -T none -s malloc,16m -l 2m -p thread_pool_min=20'.split(' '),
    ...['-a', listen, '-n', join(folder, 'work'), '-f', file, '-p', `backend_idle_timeout=${IDLE_SECONDS}`],
    ...modulePath(binary),
  ],
  // Varnish treats a backend with a probe as unhealthy, and returns 503, until the first probe succeeds.
  isReady: async ({ listen }) => (await send(`http://${listen}/health`)).status !== 503,
  text: ({ upstreams }) => `vcl 4.1;
import directors;
${upstreams.map(({ name, port }) => `backend ${name} { .host = "${LOOPBACK}"; .port = "${port}"; ${backend} }`).join('\n')}
sub vcl_init {
  new nodes = directors.round_robin();
  ${upstreams.map(({ name }) => `nodes.add_backend(${name});`).join(' ')}
}
sub vcl_recv { set req.backend_hint = nodes.backend(); ${receive} }
sub vcl_backend_response { set beresp.http.${UPSTREAM_HEADER} = beresp.backend.name; }`,
});
