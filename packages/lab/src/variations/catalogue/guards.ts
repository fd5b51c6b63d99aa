import { ENTRY_PROXY_FAULTS } from '../fault-families.js';
import { entryResponds, rejectsBeyondLimit } from '../proofs/responses.js';
import { defineBalancerVariation } from '../proxies/behind-balancer.js';
import { haproxy } from '../proxies/haproxy.js';
import { nginx, PROXY_PASS } from '../proxies/nginx.js';
import { traefik } from '../proxies/traefik.js';
import type { VariationGroup } from '../variation.js';

// Each variation here is a healthy cluster behind a "guard": a firewall rule or rate limit that applications pass but the checker may
// trigger. The diagnosis must not report the guard as an outage.

const COUNTING_GUARD = {
  countsRequests: true,
  sameAs: ['balancer-rate-limits'],
  // These faults cannot be injected, because the requests that verify them would trigger the guard.
  excludes: ENTRY_PROXY_FAULTS,
} as const;

/** Returns HAProxy rules that reject a client with `status` once its `counter` exceeds `limit` within 10 s. */
const haproxyLimitRules = (counter: string, status: number, limit: number): readonly string[] => [
  `stick-table type ip size 1k expire 30s store ${counter}(10s)`,
  'http-request track-sc0 src',
  `http-request deny deny_status ${status} if { sc_${counter}(0) gt ${limit} }`,
];

/** Configures nginx to allow a burst of `limit` requests, and half as many per second. */
const nginxWithRateLimit = (limit: number, extraDirectives = '') =>
  nginx({
    http: `limit_req_zone $binary_remote_addr zone=clients:1m rate=${Math.round(limit / 2)}r/s;`,
    server: `limit_req zone=clients burst=${limit} nodelay; ${extraDirectives}`,
  });

export const guards: VariationGroup = {
  title: 'Guards that let applications pass',
  variations: [
    defineBalancerVariation('nginx', {
      id: 'user-agent-allowlist',
      title: 'a firewall admits only browsers and the client libraries of AI providers',
      config: () => nginx({ server: 'if ($http_user_agent !~* "openai|anthropic|mozilla") { return 403; }' }),
      excludes: ENTRY_PROXY_FAULTS,
      proof: entryResponds({ path: '/', headers: { 'user-agent': 'script' }, status: 403 }),
    }),
    defineBalancerVariation('haproxy', {
      id: 'user-agent-blocklist',
      title: 'a firewall rejects user agents that look like a bot, a check or a scanner',
      config: () => haproxy({ frontend: ['http-request deny if { req.fhdr(user-agent) -m sub -i bot check scan curl }'] }),
      proof: entryResponds({ path: '/', headers: { 'user-agent': 'link-checker' }, status: 403 }),
    }),
    defineBalancerVariation('nginx', {
      id: 'token-required',
      title: 'the gateway itself rejects requests without a token',
      config: () => nginx({ server: 'if ($http_authorization = "") { return 401; }' }),
      proof: entryResponds({ path: '/', withoutToken: true, status: 401 }),
    }),
    defineBalancerVariation('nginx', {
      ...COUNTING_GUARD,
      id: 'rate-limit-429',
      title: '`limit_req` allows a burst of `limit` requests and half as many a second, then returns 429',
      ranges: { limit: [20, 80] },
      config: ({ chosenValue }) => nginxWithRateLimit(chosenValue('limit'), 'limit_req_status 429;'),
      proof: rejectsBeyondLimit(429, '/'),
    }),
    defineBalancerVariation('nginx', {
      ...COUNTING_GUARD,
      id: 'rate-limit-503',
      title: "`limit_req` with nginx's default status, 503",
      ranges: { limit: [20, 80] },
      config: ({ chosenValue }) => nginxWithRateLimit(chosenValue('limit')),
      proof: rejectsBeyondLimit(503, '/'),
    }),
    defineBalancerVariation('traefik', {
      ...COUNTING_GUARD,
      id: 'rate-limit-retry-after',
      title: 'Traefik limits the rate of each client and sends `Retry-After`',
      ranges: { limit: [20, 80] },
      config: ({ chosenValue }) =>
        traefik({ middlewares: { limit: { rateLimit: { average: Math.round(chosenValue('limit') / 2), burst: chosenValue('limit') } } } }),
      proof: rejectsBeyondLimit(429, '/'),
    }),
    defineBalancerVariation('haproxy', {
      ...COUNTING_GUARD,
      id: 'password-guessing-guard',
      title: 'HAProxy bans a client that causes more than `limit` client errors in 10 s',
      allowedWarning: 'client-refused',
      ranges: { limit: [10, 40] },
      config: ({ chosenValue }) => haproxy({ frontend: haproxyLimitRules('http_err_rate', 429, chosenValue('limit')) }),
      proof: rejectsBeyondLimit(429, '/health', { token: 'wrong' }),
    }),
    defineBalancerVariation('nginx', {
      ...COUNTING_GUARD,
      id: 'rate-limit-queues',
      title: '`limit_req` without `nodelay` delays what exceeds `limit` requests a second',
      ranges: { limit: [5, 20] },
      config: ({ chosenValue }) =>
        nginx({
          http: `limit_req_zone $binary_remote_addr zone=clients:1m rate=${chosenValue('limit')}r/s;`,
          server: `limit_req zone=clients burst=${chosenValue('limit')};`,
        }),
      proof: rejectsBeyondLimit(503, '/'),
    }),
    defineBalancerVariation('nginx', {
      ...COUNTING_GUARD,
      id: 'connection-limit',
      title: '`limit_conn` allows each client `limit` requests at once',
      ranges: { limit: [2, 4] },
      config: ({ chosenValue }) =>
        nginx({
          http: 'limit_conn_zone $binary_remote_addr zone=clients:1m;',
          server: `limit_conn clients ${chosenValue('limit')};`,
        }),
      proof: rejectsBeyondLimit(503, '/'),
    }),
    defineBalancerVariation('nginx', {
      // The nginx rule below treats a body of fewer than 10 bytes as an empty chat.
      id: 'gateway-validates-bodies',
      title: 'a gateway exposes `/api/` only, and rejects an empty chat itself',
      config: () =>
        nginx({
          locations: `default_type application/json; location / { return 404 '{"message":"no such route"}'; }
    location /api/ { if ($content_length ~ "^[0-9]$") { return 400 '{"message":"model is required"}'; } ${PROXY_PASS} }`,
        }),
      excludes: ENTRY_PROXY_FAULTS,
      proof: entryResponds({ path: '/', status: 404, contains: 'no such route' }),
    }),
    defineBalancerVariation('nginx', {
      id: 'forged-address-rejected',
      title: 'a firewall before `ip_hash` rejects clients that send `X-Forwarded-For`',
      config: () => nginx({ upstream: 'ip_hash;', server: 'if ($http_x_forwarded_for) { return 403; }' }),
      excludes: ENTRY_PROXY_FAULTS,
      proof: entryResponds({ path: '/', headers: { 'x-forwarded-for': '198.18.0.1' }, status: 403 }),
    }),
  ],
};
