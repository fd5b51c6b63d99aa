import { join } from 'node:path';
import { UPSTREAM_HEADER } from '../../balancer-upstreams.js';
import type { ProxyConfig, Upstream } from './start-proxy.js';

/** The example that this configuration follows. */
export const APACHE_EXAMPLE = 'https://httpd.apache.org/docs/2.4/howto/reverse_proxy.html';

interface ApacheOptions {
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

/**
 * Returns a configuration of Apache as a balancer, with Debian's module paths. Its locks are in memory, because system semaphores would
 * outlive a killed process. It reuses no connections, because one that a node is just closing causes a 502.
 */
export const apache = ({ directives = [], pass = '', parameters }: ApacheOptions = {}): ProxyConfig => ({
  program: 'apache',
  fileName: 'httpd.conf',
  names: 'name',
  args: ({ folder, file }) => ['-d', folder, '-f', file, '-DFOREGROUND'],
  text: ({ listen, folder, binary, upstreams }) => `ServerName localhost
${MODULES.map((name) => `LoadModule ${name}_module "${join(binary, `../../lib/apache2/modules/mod_${name}.so`)}"`).join('\n')}
Listen ${listen}
User "#65534"
Group "#65534"
DefaultRuntimeDir "${folder}"
PidFile httpd.pid
ErrorLog /dev/stderr
Mutex pthread
Header set ${UPSTREAM_HEADER} "%{BALANCER_WORKER_ROUTE}e"
${directives.join('\n')}
<Proxy "balancer://aisbf">
${upstreams.map((upstream) => `  BalancerMember "http://${upstream.address}" route=${upstream.name} disablereuse=On ${parameters?.(upstream) ?? ''}`).join('\n')}
</Proxy>
ProxyPass "/" "balancer://aisbf/" ${pass}
ProxyPassReverse "/" "balancer://aisbf/"`,
});
