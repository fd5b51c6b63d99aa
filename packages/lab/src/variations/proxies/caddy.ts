import { LOOPBACK } from 'fake-aisbf/net';
import { UPSTREAM_HEADER } from '../../components/net/balancer-upstreams.js';
import { IDLE_SECONDS, type ProxyConfig } from './start-proxy.js';

export const CADDY_EXAMPLE = 'https://caddyserver.com/docs/caddyfile/directives/reverse_proxy#examples';

interface CaddyOptions {
  /** Directives of the site. */
  readonly site?: readonly string[];
  /** The paths that `reverse_proxy` handles. The default is all. */
  readonly matcher?: string;
  /** Subdirectives of `reverse_proxy`. */
  readonly proxy?: readonly string[];
}

export const caddy = ({ site = [], matcher = '*', proxy = [] }: CaddyOptions = {}): ProxyConfig => ({
  program: 'caddy',
  fileName: 'Caddyfile',
  identifiesUpstreamBy: 'address',
  args: ({ file }) => ['run', '--config', file, '--adapter', 'caddyfile'],
  text: ({ listen, upstreams }) => `{
  admin off
  auto_https off
}
http://${listen} {
  bind ${LOOPBACK}
  ${site.join('\n  ')}
  reverse_proxy ${matcher} ${upstreams.map(({ address }) => address).join(' ')} {
    transport http {
      keepalive ${IDLE_SECONDS}s
    }
    header_down ${UPSTREAM_HEADER} {http.reverse_proxy.upstream.hostport}
    ${proxy.join('\n    ')}
  }
}`,
});
