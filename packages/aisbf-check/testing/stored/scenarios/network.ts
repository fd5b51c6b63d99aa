import type { Cluster } from '../../../src/cluster-file/cluster.js';
import type { Certificate, ProxyTrouble, TlsResponse } from '../../../src/model/observation.js';
import { answered } from '../../checks/outcomes.js';
import { type Edit, http, instead, patched, type Where } from '../edits.js';
import { stored } from '../records.js';
import { both, counted, lost, responding, toCluster, withModel } from './parts.js';
import { type Changes, edited, type Scenario } from './scenario.js';

type Target = 'aisbf-3' | 'balancer' | 'nodes' | 'all';

const tooManyRequests = answered(429, { error: 'Too many requests', retry_after: 60 });

const sentTo =
  (place: Target): Where =>
  (request) =>
    'to' in request && (place === 'all' || (request.to.kind === 'node' ? [request.to.id, 'nodes'] : [request.to.kind]).includes(place));

const handshake = (place: Target, change: (response: TlsResponse) => Partial<TlsResponse>): Edit =>
  responding((response, probe) =>
    response.kind === 'tls' && sentTo(place)(probe.question, probe) ? { ...response, ...change(response) } : undefined,
  );

const certificate = (place: Target, leaf: Partial<Certificate>, more: Partial<TlsResponse> = {}): Edit =>
  handshake(place, ({ chain }) => ({ chain: chain.map((entry, index) => (index === 0 ? { ...entry, ...leaf } : entry)), ...more }));

/** With a bad certificate every HTTP request fails. Only the handshake that inspects the certificate completes. */
const rejected = (place: Target): Edit => instead(both(sentTo(place), http()), lost('tls'));

const TLS_LAB = 'node-certificate-expires-soon@earlier';
const goodHandshake: Edit = ({ question }) => {
  const good = stored(TLS_LAB).observations.find((one) => one.question.kind === 'tls' && one.question.factors.node === 'aisbf-1');
  return question.kind === 'tls' && good !== undefined ? { outcome: good.outcome } : undefined;
};

/** Nodes, balancer and neighbour have https addresses, and the good certificate of aisbf-1. */
const overTls = (...edits: readonly Edit[]): Changes => ({
  record: TLS_LAB,
  cluster: ({ entry, neighbours }) => ({
    entry: { ...entry, url: 'https://entry.test' },
    neighbours: neighbours.map((one) => ({ ...one, ...(one.probe && { probe: { ...one.probe, url: 'https://staging.test' } }) })),
  }),
  checks: ['tls', 'node-models', 'same-version', 'route-matrix', 'prefix-isolation'],
  edits: [goodHandshake, ...edits],
});

const certificates: readonly Scenario[] = [
  edited(
    "a node's certificate is for another name",
    'certificate-wrong-name: node aisbf-3',
    overTls(
      certificate('aisbf-3', { altNames: ['DNS:other.test'] }, { wrongName: "IP: 127.0.0.1 is not in the cert's list" }),
      rejected('aisbf-3'),
    ),
  ),
  edited(
    'no certificate is trusted',
    'certificate-untrusted: everything *',
    overTls(
      handshake('all', () => ({ untrusted: 'SELF_SIGNED_CERT_IN_CHAIN' })),
      rejected('all'),
    ),
  ),
  edited(
    "the balancer's certificate has expired",
    'certificate-expired: entry balancer',
    overTls(certificate('balancer', { validTo: '2026-12-01T00:00:00.000Z' }, { untrusted: 'CERT_HAS_EXPIRED' }), rejected('balancer')),
  ),
  edited(
    'one certificate for all nodes expires soon',
    'certificate-expires-soon: node aisbf-1, node aisbf-2, node aisbf-3',
    overTls(certificate('nodes', { subject: 'CN=aisbf', fingerprint: 'f1', validTo: '2026-12-29T00:00:00.000Z' })),
  ),
  edited('a node offers an older TLS', 'tls-differs: node aisbf-3', overTls(handshake('aisbf-3', () => ({ protocol: 'TLSv1.2' })))),
];

const atProxy = (trouble: ProxyTrouble) => lost('proxy', { proxy: { url: 'http://proxy:3128', trouble } });
const withProxy = (): Partial<Cluster> => ({ proxy: { by: 'file', source: 'url', http: { url: 'http://proxy:3128' }, noProxy: [] } });
const limited = { record: 'limit-counted-per-node@earlier', checks: ['node-models', 'spread-limit'] };
const asLimited: Where = (request) => request.kind === 'http' && request.bearer.kind === 'rate-limit';
const noLimit = instead(asLimited, answered(400, { detail: "Invalid config type. Use 'providers', 'rotations', or 'autoselects'" }));

const limitsAndProxies: readonly Scenario[] = [
  edited('the declared proxy lets nothing through', 'proxy-fails: setting proxy', {
    checks: ['node-health', 'node-models', 'identities', 'balancer-parity', 'route-matrix'],
    cluster: withProxy,
    edits: [instead(http(), atProxy('unreachable'))],
  }),
  edited('the declared proxy cannot reach one node', 'proxy-fails: setting proxy', {
    checks: ['node-health', 'node-models', 'identities', 'balancer-parity', 'route-matrix'],
    cluster: withProxy,
    edits: [instead(http({ node: 'aisbf-3' }), atProxy('target-unreachable'))],
  }),
  edited('a limit is tighter on one node', 'rate-limit-not-as-declared: node aisbf-3', {
    ...limited,
    edits: [
      noLimit,
      instead(
        counted(both(asLimited, sentTo('aisbf-3')), (nth) => nth > 50),
        answered(429, { error: 'Too many requests', retry_after: 60 }),
      ),
    ],
  }),
  edited('a limit is not in force', 'rate-limit-not-as-declared: setting client_rate_limiting', {
    ...limited,
    edits: [noLimit],
  }),
];

const roots = http({ balancer: true, path: '/' });
const isStream: Where = (request) => request.kind === 'http' && request.chat?.stream === true;
const page = (status: number) => answered(status, `<h1>${status} by the gateway</h1>`);
const BALANCER = ['node-health', 'balancer-parity', 'route-matrix', 'streaming'];
const corrupted = (where: Where): Edit => patched(both(isStream, where), ({ body }) => ({ body: `data: {"id\n\n${body}` }));

/** Spaces the first 24 requests through the balancer 6 ms apart, however fast the recorded lab was. */
function inQuickSuccession(): Edit {
  let nth = 0;
  return (one) => (roots(one.question, one) && nth < 24 ? { atMs: 6 * nth++, durationMs: 5 } : undefined);
}

/** The stored times follow the lab's order of sending, which differs from the order in which `counted` sees the requests. */
function inOrderOfCounting(): Edit {
  let nth = 0;
  return () => ({ atMs: 6 * nth++, durationMs: 5 });
}

const balancer: readonly Scenario[] = [
  edited('the balancer names an upstream that is no declared node', 'balancer-uses-unknown-upstream: entry balancer', {
    checks: BALANCER,
    edits: [
      patched(
        counted(roots, (nth) => nth % 4 === 3),
        ({ body }) => ({ servedBy: { raw: '10.0.0.9:8000' }, body: body.replace('gamma', 'delta') }),
      ),
    ],
  }),
  edited('the balancer limits its clients and does not say so', 'balancer-rate-limits: entry balancer', {
    checks: BALANCER,
    edits: [
      inQuickSuccession(),
      instead(
        counted(roots, (nth) => nth > 4 && nth < 24 && nth % 6 > 0),
        page(503),
      ),
    ],
  }),
  edited('the balancer returns 503 in one spell, which shows no limit', 'balancer-returns-errors: entry balancer', {
    checks: BALANCER,
    edits: [
      inQuickSuccession(),
      instead(
        counted(roots, (nth) => nth > 4 && nth < 24),
        page(503),
      ),
    ],
  }),
  edited('a guard bans this client', 'client-refused: setting client', {
    checks: ['node-health', 'balancer-parity'],
    edits: [
      instead(
        counted(http({ balancer: true }), (nth) => nth > 24),
        page(403),
      ),
    ],
  }),
  edited('an earlier run used up the quota that the nodes give the balancer', 'client-refused: setting client', {
    checks: ['node-health', 'balancer-parity', 'auth-matrix'],
    edits: [
      inOrderOfCounting(),
      ...['aisbf-1', 'aisbf-2', 'aisbf-3'].map((node) =>
        instead(
          counted(http({ node }), (nth) => nth > 20),
          tooManyRequests,
        ),
      ),
      instead(
        counted(roots, (nth) => nth > 4 && nth < 20),
        tooManyRequests,
      ),
    ],
  }),
  edited('the balancer corrupts streams', 'balancer-fails: entry balancer', {
    checks: BALANCER,
    edits: [corrupted(sentTo('balancer'))],
  }),
  edited('the balancer fails one route, and names no node', 'balancer-returns-errors: entry balancer', {
    checks: BALANCER,
    edits: [instead(both(sentTo('balancer'), withModel(/support-private/)), page(502))],
  }),
  edited('streams of a node lack their end, through the balancer too', 'node-cuts-streams: node aisbf-3', {
    checks: BALANCER,
    edits: [http({ node: 'aisbf-3' }), http({ balancer: 'aisbf-3' })].map((where) =>
      patched(both(where, isStream), ({ body }) => ({ body: body.replace(/^data: (\[DONE\]|.*"stop".*)$/gm, '') })),
    ),
  }),
  edited('only the balancer responds', 'nothing-responds: everything *', {
    checks: BALANCER,
    edits: [instead(both(sentTo('nodes'), http()), lost('connect-timeout'))],
  }),
  edited('streams of a provider are corrupted', 'provider-malformed-responses: provider beta', {
    checks: BALANCER,
    edits: [corrupted(toCluster)],
  }),
  edited('a chat fails, and its stream is not sent', 'route-missing: route direct-beta', {
    checks: BALANCER,
    edits: [instead(withModel(/"beta\//), answered(400, { detail: "User provider 'beta' not found. Available: []" }))],
  }),
];

/**
 * Diagnosis tests for faults of TLS, proxies, rate limits and the balancer.
 * Each has a title, the expected finding, and the edits to a stored run that simulate the fault.
 */
export const ofNetwork: readonly Scenario[] = [...certificates, ...limitsAndProxies, ...balancer];
