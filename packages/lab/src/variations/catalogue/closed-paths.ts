import { ENTRY_PROXY_FAULTS } from '../fault-families.js';
import { clusterEntryAddress, sendAsApplication } from '../proofs/application.js';
import { entryResponds } from '../proofs/responses.js';
import { apache } from '../proxies/apache.js';
import { defineBalancerVariation } from '../proxies/behind-balancer.js';
import { caddy } from '../proxies/caddy.js';
import { haproxy } from '../proxies/haproxy.js';
import { nginx, PROXY_PASS } from '../proxies/nginx.js';
import { traefik } from '../proxies/traefik.js';
import type { VariationGroup } from '../variation.js';

const API_LOCATION = `location /api/ { ${PROXY_PASS} }`;
const HOME_PAGE = `default_type text/html; return 200 '<!doctype html><title>Example Ltd</title>';`;

export const closedPaths: VariationGroup = {
  title: 'Only what applications use is open',
  variations: [
    defineBalancerVariation('nginx', {
      id: 'api-only',
      title: 'only `/api/` is exposed',
      config: () => nginx({ locations: `${API_LOCATION} location / { return 404; }` }),
      proof: entryResponds({ path: '/', status: 404 }),
    }),
    defineBalancerVariation('traefik', {
      id: 'ingress-api-prefix',
      title: 'an ingress has a rule for `/api` only',
      config: () => traefik({ prefix: '/api' }),
      proof: entryResponds({ path: '/health', status: 404 }),
    }),
    defineBalancerVariation('haproxy', {
      id: 'chats-only',
      title: 'only chat completions are exposed, not even listings',
      config: () => haproxy({ frontend: ['http-request deny unless METH_POST { path_end /chat/completions }'] }),
      proof: entryResponds({ path: '/api/v1/models', status: 403 }),
    }),
    defineBalancerVariation('nginx', {
      id: 'home-page',
      title: "the company's home page is at `/`",
      config: () => nginx({ server: `location = / { ${HOME_PAGE} }` }),
      proof: entryResponds({ path: '/', status: 200, contains: 'Example Ltd' }),
    }),
    defineBalancerVariation('nginx', {
      id: 'single-page-app',
      title: 'every path outside `/api/` returns the page of a web application',
      config: () => nginx({ locations: `${API_LOCATION} location / { ${HOME_PAGE} }` }),
      proof: entryResponds({ path: '/health', withoutToken: true, status: 200, contains: 'Example Ltd' }),
    }),
    defineBalancerVariation('caddy', {
      id: 'root-redirects',
      title: '`/` redirects to the dashboard',
      config: () => caddy({ site: ['redir / /dashboard 302'], proxy: ['lb_policy round_robin'] }),
      proof: entryResponds({ path: '/', status: 302 }),
    }),
    defineBalancerVariation('haproxy', {
      id: 'single-sign-on',
      title: 'every path outside `/api/` redirects to a login page',
      config: () => haproxy({ frontend: ['http-request redirect location /oauth2/start unless { path_beg /api/ /oauth2/ }'] }),
      proof: entryResponds({ path: '/dashboard', status: 302, contains: '/oauth2/start' }),
    }),
    defineBalancerVariation('apache', {
      id: 'dashboard-closed',
      title: 'dashboard, `/health` and `/version` are closed at the entry',
      config: () => apache({ directives: ['<LocationMatch "^/(dashboard|health|version)">', 'Require all denied', '</LocationMatch>'] }),
      proof: entryResponds({ path: '/health', status: 403 }),
    }),
    defineBalancerVariation('nginx', {
      id: 'other-paths-dropped',
      title: 'nginx closes the connection for every path outside `/api/` (444)',
      config: () => nginx({ locations: `${API_LOCATION} location / { return 444; }` }),
      excludes: ENTRY_PROXY_FAULTS,
      proof: {
        run: ({ lab }) =>
          sendAsApplication(clusterEntryAddress(lab), '/').then(
            ({ status }) => ({ inForce: false, seen: `it returns ${status}` }),
            (error: unknown) => ({ inForce: true, seen: String(error) }),
          ),
      },
    }),
  ],
};
