import { declareNoContract, declareNodes } from '../changes.js';
import { NODE_ADDRESS_FAULTS } from '../fault-families.js';
import { entryResponds, nodesRespond } from '../proofs/responses.js';
import { defineBalancerVariation } from '../proxies/behind-balancer.js';
import { haproxy } from '../proxies/haproxy.js';
import { nginx } from '../proxies/nginx.js';
import { type ProxyConfig, startProxy, upstreamAt } from '../proxies/start-proxy.js';
import { caCertificatePath, nginxWithTls } from '../proxies/tls.js';
import type { VariationContext, VariationGroup } from '../variation.js';

async function startSidecars(context: VariationContext, config: ProxyConfig, scheme = 'http'): Promise<void> {
  for (const node of context.lab.nodes) {
    const nodePort = node.wires.client.port;
    const { address } = await startProxy(context, config, [upstreamAt(node.spec.name, nodePort)]);
    declareNodes(context, (candidate) => (candidate === node ? { url: `${scheme}://${address}` } : {}));
  }
}

const NGINX_SIDECAR = {
  needs: ['nginx'],
  excludes: NODE_ADDRESS_FAULTS,
} as const;
const NGINX_SERVING_HEALTH = nginx({ server: `location = /health { default_type application/json; return 200 '{"status":"ok"}'; }` });
const ERROR_PAGES = `proxy_intercept_errors on; error_page 404 500 502 503 504 /sorry;
  location = /sorry { internal; default_type text/html; return 200 '<h1>Sorry</h1>'; }`;
/** The expected response to `/health` without a token. AISBF itself would demand a token, so a 200 must come from a proxy. */
const OPEN_HEALTH = { path: '/health', withoutToken: true, status: 200 } as const;

export const sidecars: VariationGroup = {
  title: 'Proxies that handle some paths themselves',
  variations: [
    {
      ...NGINX_SIDECAR,
      id: 'sidecar-health',
      title: 'a sidecar of each node responds to `/health` itself',
      apply: (context) => startSidecars(context, NGINX_SERVING_HEALTH),
      proof: nodesRespond(OPEN_HEALTH),
    },
    {
      ...NGINX_SIDECAR,
      id: 'sidecar-health-no-contract',
      title: 'sidecars respond to `/health`, and the cluster file names no contract',
      apply(context) {
        declareNoContract(context);
        return startSidecars(context, NGINX_SERVING_HEALTH);
      },
      proof: nodesRespond(OPEN_HEALTH),
    },
    {
      id: 'sidecar-health-html',
      title: 'HAProxy on each node responds to `/health` with its own page (`monitor-uri`)',
      needs: ['haproxy'],
      excludes: NODE_ADDRESS_FAULTS,
      apply: (context) => startSidecars(context, haproxy({ frontend: ['monitor-uri /health'] })),
      proof: nodesRespond({ ...OPEN_HEALTH, contains: '<html>' }),
    },
    {
      ...NGINX_SIDECAR,
      id: 'sidecar-closes-dashboard',
      title: 'sidecars deny this machine access to the dashboard and `/health`',
      // These faults are invisible without the dashboard.
      masks: ['node-own-session-secret', 'node-keeps-user-config'],
      apply: (context) => startSidecars(context, nginx({ server: 'location ~ ^/(dashboard|health) { return 403; }' })),
      proof: nodesRespond({ path: '/health', status: 403 }),
    },
    {
      ...NGINX_SIDECAR,
      id: 'sidecar-tls',
      title: 'a sidecar of each node terminates TLS',
      ranges: { daysLeft: [20, 80] },
      async apply(context) {
        await startSidecars(context, await nginxWithTls(context), 'https');
        declareNodes(context, () => ({ tls: { ca: caCertificatePath(context) } }));
      },
      proof: nodesRespond({ path: '/', status: 200, contains: 'x-scheme: https' }),
    },
    defineBalancerVariation('haproxy', {
      id: 'balancer-health',
      title: 'the balancer responds to `/health` itself',
      config: () => haproxy({ frontend: ['monitor-uri /health'] }),
      proof: entryResponds(OPEN_HEALTH),
    }),
    {
      ...NGINX_SIDECAR,
      id: 'sidecar-api-only',
      title: 'a sidecar of each node exposes `/api/` and `/health` only',
      requiredWarning: 'node-proxy-returns-errors',
      masks: ['node-own-session-secret', 'node-keeps-user-config', 'balancer-adds-cors-header'],
      apply: (context) => startSidecars(context, nginx({ server: 'location ~ ^/(?!api/|health$) { return 404; }' })),
      proof: nodesRespond({ path: '/', status: 404 }),
    },
    {
      ...NGINX_SIDECAR,
      id: 'sidecar-error-pages',
      title: "a sidecar of each node replaces the node's 404 and 5xx with a page of the same status",
      apply: (context) => startSidecars(context, nginx({ server: ERROR_PAGES })),
      proof: nodesRespond({ path: '/no-such-page', status: 404, contains: 'Sorry' }),
    },
  ],
};
