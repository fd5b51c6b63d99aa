import { ENTRY_PROXY_FAULTS } from '../fault-families.js';
import { entryResponds } from '../proofs/responses.js';
import { servesWithoutOwnBalancer } from '../proofs/upstreams.js';
import { APACHE_EXAMPLE, apache } from '../proxies/apache.js';
import { defineBalancerVariation } from '../proxies/behind-balancer.js';
import { CADDY_EXAMPLE, caddy } from '../proxies/caddy.js';
import { HAPROXY_EXAMPLE, haproxy } from '../proxies/haproxy.js';
import { nginx, PROXY_PASS } from '../proxies/nginx.js';
import { TRAEFIK_EXAMPLE, traefik } from '../proxies/traefik.js';
import { VARNISH_EXAMPLE, varnish } from '../proxies/varnish.js';
import type { VariationGroup } from '../variation.js';

const HAPROXY_EDGE_CONFIG = haproxy({
  sections: ['cache pages', 'total-max-size 200', 'max-object-size 10485760', 'max-age 3600', 'process-vary on'].join('\n  '),
  frontend: [
    'option http-ignore-probes',
    'http-request del-header x-forwarded-for',
    'option forwardfor',
    'compression algo deflate gzip',
    'compression type text/ application/javascript',
    'http-request cache-use pages',
    'http-response cache-store pages',
  ],
  backend: ['balance random', 'option abortonclose', 'cookie node insert indirect nocache', 'option httpchk GET /'],
  parameters: ({ name }) => `cookie ${name} maxconn 100 check inter 1s`,
});

export const documentedExamples: VariationGroup = {
  title: "Further examples of the balancers' documentation",
  variations: [
    defineBalancerVariation('haproxy', {
      id: 'haproxy-edge',
      title: 'HAProxy at the edge, without TLS: cache, compression, cookies, health checks, nodes at random',
      source: HAPROXY_EXAMPLE,
      config: () => HAPROXY_EDGE_CONFIG,
      proof: entryResponds({ path: '/', status: 200, contains: 'set-cookie: node=' }),
    }),
    defineBalancerVariation('apache', {
      id: 'apache-by-traffic',
      title: 'Apache balances bytes, not requests, and gives the last node three times as many',
      source: APACHE_EXAMPLE,
      config: () => apache({ pass: 'lbmethod=bytraffic', parameters: ({ isLast }) => (isLast ? 'loadfactor=3' : '') }),
      // The diagnosis may give this warning: after a large request, a node gets no traffic until the other nodes have caught up.
      allowedWarning: 'balancer-misses-node',
      sameAs: ['balancer-misses-node'],
      proof: servesWithoutOwnBalancer,
    }),
    defineBalancerVariation('caddy', {
      id: 'caddy-api-matcher',
      title: 'Caddy passes on `/api/*` with affinity by a header, and returns an empty 200 for every other path',
      source: CADDY_EXAMPLE,
      config: () => caddy({ matcher: '/api/*', proxy: ['lb_policy header X-Session'] }),
      excludes: ENTRY_PROXY_FAULTS,
      proof: entryResponds({ path: '/', status: 200, contains: 'content-length: 0' }),
    }),
    defineBalancerVariation('varnish', {
      id: 'varnish-probes',
      title: 'Varnish probes `/` of each node',
      source: VARNISH_EXAMPLE,
      config: () => varnish({ backend: '.probe = { .url = "/"; .timeout = 1s; .interval = 5s; .window = 5; .threshold = 3; }' }),
      proof: entryResponds({ path: '/', status: 200, contains: 'x-varnish' }),
    }),
    defineBalancerVariation('traefik', {
      id: 'traefik-health-checks',
      title: "Traefik checks `/` of each node and does not pass the client's `Host` on",
      source: TRAEFIK_EXAMPLE,
      config: () => traefik({ loadBalancer: { passHostHeader: false, healthCheck: { path: '/', interval: '10s', timeout: '3s' } } }),
      proof: servesWithoutOwnBalancer,
    }),
    defineBalancerVariation('nginx', {
      id: 'nginx-auth-request',
      title: 'nginx checks each token by a subrequest, and rejects all that it does not know',
      source: 'https://nginx.org/en/docs/http/ngx_http_auth_request_module.html',
      config: ({ lab }) => {
        const labToken = lab.internals.secrets.own;
        const knownTokens = [labToken, ...lab.spec.identities.map(({ id }) => lab.token(id))].join('|');
        const auth = `location = /auth { internal; if ($http_authorization !~ "^Bearer (${knownTokens})$") { return 401; } return 204; }`;
        return nginx({ locations: `location / { auth_request /auth; ${PROXY_PASS} } ${auth}` });
      },
      excludes: ENTRY_PROXY_FAULTS,
      proof: entryResponds({ path: '/', withoutToken: true, status: 401 }),
    }),
  ],
};
