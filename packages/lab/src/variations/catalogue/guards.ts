import { ENTRY_PROXY_FAULTS } from '../fault-families.js';
import { entryResponds, rejectsBeyondLimit } from '../proofs/responses.js';
import { behindBalancer } from '../proxies/behind-balancer.js';
import { haproxy } from '../proxies/haproxy.js';
import { nginx, PROXY_PASS } from '../proxies/nginx.js';
import { traefik } from '../proxies/traefik.js';
import type { VariationGroup } from '../variation.js';

/** These fields apply to guards that count requests. They exclude faults in front of the entry, whose proofs would trigger the guard. */
const COUNTING_GUARD = { counts: true, unsteady: true, sameAs: ['balancer-rate-limits'], excludes: ENTRY_PROXY_FAULTS } as const;

/** Returns HAProxy rules that reject a client with `status` once its `counter` exceeds `limit` within 10 s. */
const haproxyLimitRules = (counter: string, status: number, limit: number): readonly string[] => [
  `stick-table type ip size 1k expire 30s store ${counter}(10s)`,
  'http-request track-sc0 src',
  `http-request deny deny_status ${status} if { sc_${counter}(0) gt ${limit} }`,
];

const nginxWithRateLimit = (limit: number, extraDirectives: string) =>
  nginx({
    http: `limit_req_zone $binary_remote_addr zone=clients:1m rate=${Math.round(limit / 2)}r/s;`,
    server: `limit_req zone=clients burst=${limit} nodelay; ${extraDirectives}`,
  });

/**
 * Healthy clusters behind a firewall rule or rate limit (a "guard") that applications pass but the checker may trigger. The diagnosis must
 * not report the guard as an outage. `proof` shows that it is active. The other fields are described in ../variation.ts.
 */
export const guards: VariationGroup = {
  title: 'Guards that let applications pass',
  variations: [
    behindBalancer('nginx', {
      id: 'user-agent-allowlist',
      title: 'a firewall admits only browsers and the client libraries of AI providers',
      config: () => nginx({ server: 'if ($http_user_agent !~* "openai|anthropic|mozilla") { return 403; }' }),
      excludes: ENTRY_PROXY_FAULTS,
      proof: entryResponds({ path: '/', headers: { 'user-agent': 'script' }, status: 403 }),
    }),
    behindBalancer('haproxy', {
      id: 'user-agent-blocklist',
      title: 'a firewall rejects user agents that look like a bot, a check or a scanner',
      config: () => haproxy({ frontend: ['http-request deny if { req.fhdr(user-agent) -m sub -i bot check scan curl }'] }),
      proof: entryResponds({ path: '/', headers: { 'user-agent': 'link-checker' }, status: 403 }),
    }),
    behindBalancer('nginx', {
      id: 'token-required',
      title: 'the gateway itself rejects requests without a token',
      config: () => nginx({ server: 'if ($http_authorization = "") { return 401; }' }),
      proof: entryResponds({ path: '/', withoutToken: true, status: 401 }),
    }),
    behindBalancer('nginx', {
      ...COUNTING_GUARD,
      id: 'rate-limit-429',
      title: '`limit_req` allows a burst of `limit` requests and half as many a second, then returns 429',
      ranges: { limit: [20, 80] },
      config: ({ drawn }) => nginxWithRateLimit(drawn('limit'), 'limit_req_status 429;'),
      proof: rejectsBeyondLimit(429, 'requests', '/'),
    }),
    behindBalancer('nginx', {
      ...COUNTING_GUARD,
      id: 'rate-limit-503',
      title: "`limit_req` with nginx's default status, 503",
      ranges: { limit: [20, 80] },
      config: ({ drawn }) => nginxWithRateLimit(drawn('limit'), ''),
      proof: rejectsBeyondLimit(503, 'requests', '/'),
    }),
    behindBalancer('traefik', {
      ...COUNTING_GUARD,
      id: 'rate-limit-retry-after',
      title: 'Traefik limits the rate of each client and sends `Retry-After`',
      ranges: { limit: [20, 80] },
      config: ({ drawn }) =>
        traefik({ middlewares: { limit: { rateLimit: { average: Math.round(drawn('limit') / 2), burst: drawn('limit') } } } }),
      proof: rejectsBeyondLimit(429, 'requests', '/'),
    }),
    behindBalancer('haproxy', {
      ...COUNTING_GUARD,
      id: 'password-guessing-guard',
      title: 'HAProxy bans a client that causes more than `limit` client errors in 10 s',
      maySay: 'client-refused',
      ranges: { limit: [10, 40] },
      config: ({ drawn }) => haproxy({ frontend: haproxyLimitRules('http_err_rate', 429, drawn('limit')) }),
      proof: rejectsBeyondLimit(429, 'wrong tokens', '/health', { token: 'wrong' }),
    }),
    behindBalancer('nginx', {
      ...COUNTING_GUARD,
      id: 'rate-limit-queues',
      title: '`limit_req` without `nodelay` delays what exceeds `limit` requests a second',
      ranges: { limit: [5, 20] },
      config: ({ drawn }) =>
        nginx({
          http: `limit_req_zone $binary_remote_addr zone=clients:1m rate=${drawn('limit')}r/s;`,
          server: `limit_req zone=clients burst=${drawn('limit')};`,
        }),
      proof: rejectsBeyondLimit(503, 'requests', '/'),
    }),
    behindBalancer('nginx', {
      ...COUNTING_GUARD,
      id: 'connection-limit',
      title: '`limit_conn` allows each client `limit` requests at once',
      ranges: { limit: [2, 4] },
      config: ({ drawn }) =>
        nginx({
          http: 'limit_conn_zone $binary_remote_addr zone=clients:1m;',
          server: `limit_conn clients ${drawn('limit')};`,
        }),
      proof: rejectsBeyondLimit(503, 'concurrent requests', '/'),
    }),
    behindBalancer('nginx', {
      id: 'gateway-validates-bodies',
      title: 'a gateway exposes `/api/` only, and rejects an empty chat itself',
      config: () =>
        nginx({
          locations: `default_type application/json; location / { return 404 '{"message":"no such route"}'; }
    location /api/ { if ($content_length ~ "^[0-9]$") { return 400 '{"message":"model is required"}'; } ${PROXY_PASS} }`,
        }),
      excludes: ENTRY_PROXY_FAULTS,
      proof: entryResponds({ path: '/', status: 404, has: 'no such route' }),
    }),
    behindBalancer('nginx', {
      id: 'forged-address-rejected',
      title: 'a firewall before `ip_hash` rejects clients that send `X-Forwarded-For`',
      config: () => nginx({ upstream: 'ip_hash;', server: 'if ($http_x_forwarded_for) { return 403; }' }),
      excludes: ENTRY_PROXY_FAULTS,
      proof: entryResponds({ path: '/', headers: { 'x-forwarded-for': '198.18.0.1' }, status: 403 }),
    }),
  ],
};
