import { UPSTREAM_HEADER } from '../../components/net/balancer-upstreams.js';
import type { ProxyConfig, Upstream } from './start-proxy.js';

export const NGINX_EXAMPLE = 'https://nginx.org/en/docs/http/load_balancing.html';

export interface NginxOptions {
  /** `http`, `upstream` and `server` hold extra directives for those contexts. */
  readonly http?: string;
  readonly upstream?: string;
  readonly server?: string;
  /** Parameters of an upstream's `server`. */
  parameters?(upstream: Upstream): string;
  /** The `location` blocks. By default every path is forwarded. */
  readonly locations?: string;
  /** Parameters of `listen`. */
  readonly listen?: string;
  /** True keeps nginx's defaults: HTTP/1.0 to upstreams, buffered responses, requests up to 1 MB, and no header that names the upstream. */
  readonly untuned?: true;
}

export const PROXY_PASS = 'proxy_pass http://aisbf;';

/** nginx has a temporary folder for each of these. The defaults are system paths, so they are moved into the lab's folder. */
const TEMP_PATH_KINDS = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'];
const TUNING = `client_max_body_size 20m; proxy_http_version 1.1; proxy_buffering off; proxy_read_timeout 300s;
    add_header ${UPSTREAM_HEADER} $upstream_addr always;`;

const serverLine = ({ address }: Upstream, parameters = ''): string => `server ${address} ${parameters};`;

/** nginx runs as a single process, because workers started by root would switch to a user who cannot enter the lab's folder. */
export const nginx = (options: NginxOptions = {}): ProxyConfig => ({
  program: 'nginx',
  fileName: 'nginx.conf',
  identifiesUpstreamBy: options.untuned ? undefined : 'address',
  args: ({ folder, file }) => ['-p', folder, '-c', file, '-e', 'stderr'],
  text: ({ listen, upstreams }) => `daemon off; master_process off; pid nginx.pid; error_log stderr;
events { worker_connections 1024; }
http {
  access_log off;
  ${TEMP_PATH_KINDS.map((kind) => `${kind}_temp_path ${kind};`).join(' ')}
  ${options.http ?? ''}
  upstream aisbf {
    ${options.upstream ?? ''}
    ${upstreams.map((upstream) => serverLine(upstream, options.parameters?.(upstream))).join(' ')}
  }
  server {
    listen ${listen} ${options.listen ?? ''};
    ${options.untuned ? '' : TUNING}
    ${options.server ?? ''}
    ${options.locations ?? `location / { ${PROXY_PASS} }`}
  }
}`,
});
