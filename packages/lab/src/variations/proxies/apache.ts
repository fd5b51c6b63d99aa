import { join } from 'node:path';
import { UPSTREAM_HEADER } from '../../components/net/balancer-upstreams.js';
import type { ProxyConfig, Upstream } from './start-proxy.js';

export const APACHE_EXAMPLE = 'https://httpd.apache.org/docs/2.4/howto/reverse_proxy.html';

interface ApacheOptions {
  /** Extra directives for the server. */
  readonly directives?: readonly string[];
  /** Parameters of `ProxyPass`. */
  readonly pass?: string;
  /** Parameters of a `BalancerMember`. */
  parameters?(upstream: Upstream): string;
}

const MODULES = [
  'mpm_event',
  'authz_core',
  'headers',
  'proxy',
  'proxy_http',
  'proxy_balancer',
  'slotmem_shm',
  'lbmethod_byrequests',
  'lbmethod_bytraffic',
];

/** The user and group `nobody`. Apache switches to them if root starts it. */
const NOBODY_ID = 65534;

/** Returns the directive that loads a module, from Debian's path relative to the binary. */
function loadModuleLine(name: string, binary: string): string {
  const path = join(binary, `../../lib/apache2/modules/mod_${name}.so`);
  return `LoadModule ${name}_module "${path}"`;
}

const memberLine = (upstream: Upstream, parameters = ''): string =>
  `  BalancerMember "http://${upstream.address}" route=${upstream.name} disablereuse=On ${parameters}`;

/**
 * Apache keeps its locks in memory, because system semaphores would outlive a killed process. It reuses no connections, because a
 * connection that a node is just closing causes a 502.
 */
export const apache = ({ directives = [], pass = '', parameters }: ApacheOptions = {}): ProxyConfig => ({
  program: 'apache',
  fileName: 'httpd.conf',
  identifiesUpstreamBy: 'name',
  args: ({ folder, file }) => ['-d', folder, '-f', file, '-DFOREGROUND'],
  text: ({ listen, folder, binary, upstreams }) => `ServerName localhost
${MODULES.map((name) => loadModuleLine(name, binary)).join('\n')}
Listen ${listen}
User "#${NOBODY_ID}"
Group "#${NOBODY_ID}"
DefaultRuntimeDir "${folder}"
PidFile httpd.pid
ErrorLog /dev/stderr
Mutex pthread
Header set ${UPSTREAM_HEADER} "%{BALANCER_WORKER_ROUTE}e"
${directives.join('\n')}
<Proxy "balancer://aisbf">
${upstreams.map((upstream) => memberLine(upstream, parameters?.(upstream))).join('\n')}
</Proxy>
ProxyPass "/" "balancer://aisbf/" ${pass}
ProxyPassReverse "/" "balancer://aisbf/"`,
});
