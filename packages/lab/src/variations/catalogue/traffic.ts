import { declareNodes, editClusterFile } from '../changes.js';
import { entryResponds } from '../proofs/responses.js';
import { oneNodeGetsAllRequests, oneNodeGetsNoRequests, requestSpreadProof } from '../proofs/upstreams.js';
import { APACHE_EXAMPLE, apache } from '../proxies/apache.js';
import { defineBalancerVariation } from '../proxies/behind-balancer.js';
import { caddy } from '../proxies/caddy.js';
import { HAPROXY_EXAMPLE, haproxy } from '../proxies/haproxy.js';
import { NGINX_EXAMPLE, nginx, PROXY_PASS } from '../proxies/nginx.js';
import type { Upstream } from '../proxies/start-proxy.js';
import { TRAEFIK_EXAMPLE, traefik } from '../proxies/traefik.js';
import type { VariationContext, VariationGroup } from '../variation.js';

/** The id of both the fault and the warning that a node gets no traffic. */
const MISSES_NODE = 'balancer-misses-node';

const forLastUpstream =
  ({ last = '', others = '' }) =>
  ({ isLast }: Upstream): string =>
    isLast ? last : others;

const declareStandby = (context: VariationContext): void =>
  declareNodes(context, (node) => ({ standby: node === context.lab.nodes.at(-1) }));

export const traffic: VariationGroup = {
  title: 'Not every node gets traffic',
  variations: [
    defineBalancerVariation('nginx', {
      id: 'backup-server',
      title: 'the last node is a backup, and the cluster file does not say so',
      config: () => nginx({ parameters: forLastUpstream({ last: 'backup' }) }),
      requiredWarning: MISSES_NODE,
      sameAs: [MISSES_NODE],
      proof: oneNodeGetsNoRequests,
    }),
    defineBalancerVariation('apache', {
      id: 'declared-standby',
      title: 'the last node is a hot standby, declared with `standby: true`',
      source: APACHE_EXAMPLE,
      config: () => apache({ parameters: forLastUpstream({ last: 'status=+H' }) }),
      apply: declareStandby,
      proof: oneNodeGetsNoRequests,
    }),
    defineBalancerVariation('haproxy', {
      id: 'blue-green',
      title: 'only the last node is live; the others have weight 0 and are declared as standby',
      config: () => haproxy({ parameters: forLastUpstream({ others: 'weight 0' }) }),
      apply: (context) => declareNodes(context, (node) => ({ standby: node !== context.lab.nodes.at(-1) })),
      proof: oneNodeGetsAllRequests,
    }),
    defineBalancerVariation('caddy', {
      id: 'active-passive',
      title: 'the first node that is available gets every request',
      config: () => caddy({ proxy: ['lb_policy first', 'fail_duration 10s'] }),
      sameAs: [MISSES_NODE],
      proof: oneNodeGetsAllRequests,
    }),
    defineBalancerVariation('nginx', {
      id: 'canary',
      title: 'the last node gets one request in `oneIn`',
      ranges: { oneIn: [100, 400] },
      config({ chosenValue, lab }) {
        const weightOfOthers = Math.round(chosenValue('oneIn') / (lab.nodes.length - 1));
        return nginx({ parameters: forLastUpstream({ last: 'weight=1', others: `weight=${weightOfOthers}` }) });
      },
      allowedWarning: MISSES_NODE,
      sameAs: [MISSES_NODE],
      proof: oneNodeGetsNoRequests,
    }),
    defineBalancerVariation('haproxy', {
      id: 'weighted-nodes',
      title: 'the last node is a larger machine and has a higher weight',
      ranges: { weight: [2, 8] },
      config: ({ chosenValue }) => haproxy({ parameters: forLastUpstream({ last: `weight ${chosenValue('weight')}` }) }),
      proof: requestSpreadProof((counts) => Math.max(...counts) > Math.min(...counts) + 1),
    }),
    defineBalancerVariation('nginx', {
      id: 'ip-hash',
      title: 'each client address always gets the same node',
      source: NGINX_EXAMPLE,
      config: () => nginx({ upstream: 'ip_hash;' }),
      proof: oneNodeGetsAllRequests,
    }),
    defineBalancerVariation('nginx', {
      id: 'forwarded-ip-hash',
      title: '`ip_hash` behind a CDN: the address comes from `X-Forwarded-For`',
      config: () => nginx({ upstream: 'ip_hash;', server: 'set_real_ip_from 127.0.0.0/8; real_ip_header X-Forwarded-For;' }),
      proof: oneNodeGetsAllRequests,
    }),
    defineBalancerVariation('nginx', {
      id: 'token-hash',
      title: 'each token always gets the same node',
      config: () => nginx({ upstream: 'hash "client $http_authorization" consistent;' }),
      sameAs: [MISSES_NODE],
      proof: oneNodeGetsAllRequests,
    }),
    defineBalancerVariation('haproxy', {
      id: 'haproxy-sticky-cookie',
      title: 'HAProxy binds a client to a node with a cookie',
      source: HAPROXY_EXAMPLE,
      config: () => haproxy({ backend: ['cookie SERVERID insert indirect nocache'], parameters: ({ name }) => `cookie ${name}` }),
      proof: entryResponds({ path: '/', status: 200, contains: 'SERVERID=' }),
    }),
    defineBalancerVariation('apache', {
      id: 'apache-sticky-cookie',
      title: 'Apache binds a client to a node with a cookie',
      config: () =>
        apache({
          directives: ['Header add Set-Cookie "ROUTEID=.%{BALANCER_WORKER_ROUTE}e; path=/" env=BALANCER_ROUTE_CHANGED'],
          pass: 'stickysession=ROUTEID',
        }),
      proof: entryResponds({ path: '/', status: 200, contains: 'ROUTEID=' }),
    }),
    defineBalancerVariation('traefik', {
      id: 'traefik-sticky-cookie',
      title: 'Traefik binds a client to a node with a cookie',
      source: TRAEFIK_EXAMPLE,
      config: () => traefik({ loadBalancer: { sticky: { cookie: { name: 'node' } } } }),
      proof: entryResponds({ path: '/', status: 200, contains: 'set-cookie: node=' }),
    }),
    {
      id: 'undeclared-node',
      title: 'a fourth node serves, which the cluster file does not name yet',
      ownLab: { nodes: 4 },
      apply: (context) =>
        editClusterFile(context, (document) => ({
          ...document,
          nodes: document.nodes.filter(({ id }) => id !== context.lab.nodes.at(-1)?.spec.name),
        })),
      requiredWarning: 'balancer-uses-unknown-upstream',
      proof: requestSpreadProof((counts, lab) => counts.length > lab.internals.cluster.current().nodes.length),
    },
    defineBalancerVariation('haproxy', {
      id: 'pages-from-one-node',
      title: 'only `/api/` is balanced; the first node serves the dashboard and all other paths',
      config: ({ lab }) => haproxy({ backend: [`use-server ${lab.node('aisbf-1').spec.name} unless { path_beg /api/ }`] }),
      proof: oneNodeGetsAllRequests,
    }),
    defineBalancerVariation('nginx', {
      id: 'cache-per-token',
      title: 'nginx caches responses to `GET` for each token separately',
      config: () =>
        nginx({
          http: 'proxy_cache_path cache keys_zone=pages:1m;',
          server: 'proxy_cache_key $request_uri$http_authorization; proxy_cache_valid 200 1m; add_header x-cache $upstream_cache_status;',
          locations: `location / { proxy_buffering on; proxy_cache pages; ${PROXY_PASS} } location ~ completions$ { ${PROXY_PASS} }`,
        }),
      proof: entryResponds({ path: '/', status: 200, contains: 'x-cache' }),
    }),
  ],
};
