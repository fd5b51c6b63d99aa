import { UPSTREAM_HEADER } from '../../components/net/balancer-upstreams.js';
import type { ProxyConfig, Upstream } from './start-proxy.js';

export const HAPROXY_EXAMPLE = 'https://github.com/haproxy/haproxy/blob/master/examples/basic-config-edge.cfg';

interface HaproxyOptions {
  readonly mode?: 'http' | 'tcp';
  /** `frontend` and `backend` hold extra lines for those sections. */
  readonly frontend?: readonly string[];
  readonly backend?: readonly string[];
  /** Further sections. */
  readonly sections?: string;
  /** Parameters of a `server`. */
  parameters?(upstream: Upstream): string;
}

const serverLine = ({ name, address }: Upstream, parameters = ''): string => `server ${name} ${address} ${parameters}`;

export const haproxy = ({ mode = 'http', frontend = [], backend = [], sections = '', parameters }: HaproxyOptions = {}): ProxyConfig => ({
  program: 'haproxy',
  fileName: 'haproxy.cfg',
  identifiesUpstreamBy: mode === 'http' ? 'name' : undefined,
  args: ({ file }) => ['-db', '-f', file],
  text: ({ listen, upstreams }) => `global
  maxconn 450
  nbthread 1
defaults
  mode ${mode}
  balance roundrobin
  timeout connect 10s
  timeout check 10s
  timeout client 1m
  timeout server 1m
  timeout http-keep-alive 2m
  timeout queue 15s
  timeout tunnel 4h
${sections}
frontend entry
  bind ${listen}
  ${frontend.join('\n  ')}
  default_backend aisbf
backend aisbf
  ${mode === 'http' ? `http-response set-header ${UPSTREAM_HEADER} %s` : ''}
  ${backend.join('\n  ')}
  ${upstreams.map((upstream) => serverLine(upstream, parameters?.(upstream))).join('\n  ')}`,
});
