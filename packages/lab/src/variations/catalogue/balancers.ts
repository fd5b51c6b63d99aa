import { ENTRY_PROXY_FAULTS, REQUEST_SIZE_FAULTS } from '../fault-families.js';
import { entryResponds } from '../proofs/responses.js';
import { servesWithoutOwnBalancer } from '../proofs/upstreams.js';
import { APACHE_EXAMPLE, apache } from '../proxies/apache.js';
import { defineBalancerVariation } from '../proxies/behind-balancer.js';
import { CADDY_EXAMPLE, caddy } from '../proxies/caddy.js';
import { haproxy } from '../proxies/haproxy.js';
import { NGINX_EXAMPLE, nginx } from '../proxies/nginx.js';
import { caCertificatePath, nginxWithTls } from '../proxies/tls.js';
import { TRAEFIK_EXAMPLE, traefik } from '../proxies/traefik.js';
import { VARNISH_EXAMPLE, varnish } from '../proxies/varnish.js';
import type { VariationGroup } from '../variation.js';

export const balancers: VariationGroup = {
  title: 'Real balancers',
  variations: [
    defineBalancerVariation('nginx', {
      id: 'nginx-defaults',
      title: 'nginx with an upstream, `proxy_pass` and nothing else; no route declares streaming',
      source: NGINX_EXAMPLE,
      config: () => nginx({ untuned: true }),
      entry: ({ url }) => ({ url }),
      requiredWarning: 'balancer-buffers-streams',
      sameAs: ['balancer-buffers-streams'],
      // These faults are invisible without the size limit.
      masks: REQUEST_SIZE_FAULTS,
      proof: entryResponds({ path: '/', status: 200, contains: 'server: nginx' }),
    }),
    defineBalancerVariation('nginx', {
      id: 'nginx-keepalive',
      title: 'nginx keeps connections to the nodes open and chooses the least busy node',
      ranges: { connections: [2, 32] },
      config: ({ chosenValue }) =>
        nginx({
          upstream: `least_conn; keepalive ${chosenValue('connections')}; keepalive_timeout 2s;`,
          server: 'proxy_set_header Connection "";',
        }),
      proof: entryResponds({ path: '/', status: 200, contains: 'server: nginx' }),
    }),
    defineBalancerVariation('nginx', {
      id: 'nginx-gzip',
      title: 'nginx compresses JSON',
      config: () => nginx({ server: 'gzip on; gzip_types application/json; gzip_proxied any; gzip_vary on;' }),
      proof: entryResponds({ path: '/', headers: { 'accept-encoding': 'gzip' }, status: 200, contains: 'content-encoding: gzip' }),
    }),
    defineBalancerVariation('nginx', {
      id: 'nginx-tls',
      title: "nginx terminates TLS with a certificate of the company's CA and offers HTTP/2",
      ranges: { daysLeft: [20, 80] },
      config: nginxWithTls,
      entry: (defaults, context) => ({
        ...defaults,
        url: defaults.url.replace('http:', 'https:'),
        tls: { ca: caCertificatePath(context) },
      }),
      excludes: ENTRY_PROXY_FAULTS,
      proof: entryResponds({ path: '/', status: 200, contains: 'x-scheme: https' }),
    }),
    defineBalancerVariation('nginx', {
      id: 'nginx-subpath',
      title: 'AISBF is mounted below `/llm` of a larger site',
      config: () => nginx({ locations: 'location /llm/ { proxy_pass http://aisbf/; } location / { return 404; }' }),
      entry: (defaults) => ({ ...defaults, url: `${defaults.url}/llm` }),
      excludes: ENTRY_PROXY_FAULTS,
      // This path resolves to `/api/v1/models` outside `/llm`, where nginx returns 404.
      proof: entryResponds({ path: '/../api/v1/models', status: 404 }),
    }),
    defineBalancerVariation('nginx', {
      id: 'nginx-virtual-host',
      title: 'nginx serves one host name, which the cluster file declares',
      config: () => nginx({ server: 'if ($host != ai.example) { return 404; }' }),
      entry: (defaults) => ({ ...defaults, host: 'ai.example' }),
      excludes: ENTRY_PROXY_FAULTS,
      proof: entryResponds({ path: '/', headers: { host: 'other.example' }, status: 404 }),
    }),
    defineBalancerVariation('nginx', {
      id: 'nginx-error-pages',
      title: "nginx replaces the nodes' 401, 403 and 404 with a page of the same status",
      config: () =>
        nginx({
          server: `proxy_intercept_errors on; error_page 401 403 404 /sorry; location = /sorry { internal; default_type text/html; return 200 '<h1>Sorry</h1>'; }`,
        }),
      proof: entryResponds({ path: '/health', withoutToken: true, status: 401, contains: 'Sorry' }),
    }),
    defineBalancerVariation('haproxy', {
      id: 'haproxy-health-checks',
      title: 'HAProxy checks `GET /` of each node and retries on another node',
      ranges: { intervalMs: [1000, 5000] },
      config: ({ chosenValue }) =>
        haproxy({
          backend: ['option httpchk GET /', 'option forwardfor', 'option redispatch'],
          parameters: () => `check inter ${chosenValue('intervalMs')}`,
        }),
      proof: servesWithoutOwnBalancer,
    }),
    defineBalancerVariation('haproxy', {
      id: 'haproxy-tcp',
      title: 'HAProxy balances connections, not requests, as a network load balancer does',
      config: () => haproxy({ mode: 'tcp' }),
      proof: servesWithoutOwnBalancer,
    }),
    defineBalancerVariation('haproxy', {
      id: 'haproxy-queue',
      title: 'HAProxy queues requests beyond a few for each node, and closes each connection after its response',
      ranges: { atOnce: [4, 16] },
      config: ({ chosenValue }) =>
        haproxy({ frontend: ['option httpclose'], backend: ['timeout queue 60s'], parameters: () => `maxconn ${chosenValue('atOnce')}` }),
      proof: servesWithoutOwnBalancer,
    }),
    defineBalancerVariation('apache', {
      id: 'apache-defaults',
      title: 'Apache with `mod_proxy_balancer`',
      source: APACHE_EXAMPLE,
      config: () => apache(),
      proof: servesWithoutOwnBalancer,
    }),
    defineBalancerVariation('caddy', {
      id: 'caddy-defaults',
      title: 'Caddy with `reverse_proxy`, which chooses nodes at random',
      source: CADDY_EXAMPLE,
      config: () => caddy(),
      proof: entryResponds({ path: '/', status: 200, contains: 'server: Caddy' }),
    }),
    defineBalancerVariation('varnish', {
      id: 'varnish-defaults',
      title: 'Varnish with its built-in rules, which cache responses to requests without a token',
      source: VARNISH_EXAMPLE,
      config: () => varnish(),
      proof: entryResponds({ path: '/', status: 200, contains: 'x-varnish' }),
    }),
    defineBalancerVariation('varnish', {
      id: 'varnish-pass',
      title: 'Varnish balances and caches nothing',
      config: () => varnish({ receive: 'return (pass);' }),
      proof: entryResponds({ path: '/', status: 200, contains: 'x-varnish' }),
    }),
    defineBalancerVariation('traefik', {
      id: 'traefik-defaults',
      title: 'Traefik with one router and one service',
      source: TRAEFIK_EXAMPLE,
      config: () => traefik(),
      proof: servesWithoutOwnBalancer,
    }),
  ],
};
