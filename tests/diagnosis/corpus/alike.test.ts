import { describe, expect, it } from 'vitest';
import type { Cluster } from '../../../packages/aisbf-check/src/cluster-file/cluster.js';
import type { Outcome } from '../../../packages/aisbf-check/src/model/observation.js';
import type { HttpRequest } from '../../../packages/aisbf-check/src/model/probe-request.js';
import { answered, unanswered } from '../../../packages/aisbf-check/testing/checks/outcomes.js';
import { checksNamed } from '../../../packages/aisbf-check/testing/stored/checks-named.js';
import { diagnosedRerun, named } from '../../../packages/aisbf-check/testing/stored/diagnosed.js';
import { type Edit, http, httpOf, instead, patched, taking, type Where } from '../../../packages/aisbf-check/testing/stored/edits.js';
import { namedIn } from '../../../packages/aisbf-check/testing/stored/random-names.js';
import { stored } from '../../../packages/aisbf-check/testing/stored/records.js';

/** The corpus's lab of five nodes. Its last two keep their own cache, which only `shared-cache` sees. */
const record = stored('node-memory-cache@aisbf-3~node-memory-cache@aisbf-4');
const { cluster } = record.started;
const nodes = cluster.nodes.map(({ id }) => id);
const globalToken = cluster.identities.find(({ kind }) => kind === 'global')?.id;
/** The direct routes and one rotation. */
const routes = cluster.routes.filter(({ model }) => /^(rotation:|\w+\/)/.test(model));

const timedOut: Outcome = { kind: 'unanswered', class: 'headers-timeout', message: 'no response' };
const serverError = answered(500, 'Internal Server Error', { headers: { 'content-type': 'text/plain' } });

/** Requests to one of these nodes. */
const to =
  (some: readonly string[], fits: (request: HttpRequest) => boolean = () => true): Where =>
  (request) =>
    request.kind === 'http' && request.to.kind === 'node' && some.includes(request.to.id) && fits(request);
const servedBy =
  (some: readonly string[]): Where =>
  (_, one) =>
    some.includes(httpOf(one)?.servedBy?.node ?? '');
const isChat = ({ chat }: HttpRequest): boolean => chat !== undefined;
const over =
  (...providers: readonly string[]) =>
  (request: HttpRequest) =>
    isChat(request) && providers.includes(request.factors.provider ?? '');
const isLookedUp = ({ bearer }: HttpRequest): boolean =>
  bearer.kind !== 'none' && !(bearer.kind === 'identity' && bearer.id === globalToken);

const badGateway = (some: readonly string[]): Edit =>
  patched(servedBy(some), () => ({ status: 502, headers: { 'content-type': 'text/html' }, body: '<h1>502 Bad Gateway</h1>' }));
const down = (some: readonly string[]): readonly Edit[] => [instead(to(some), unanswered('refused')), badGateway(some)];
const late = (some: readonly string[], fits = isChat): readonly Edit[] => [taking(to(some, fits), 9000)];
const limited = (some: readonly string[]): readonly Edit[] => [
  instead(to(some, isChat), answered(429, { error: 'Too many requests', retry_after: 60 })),
];
/** Every third new connection of each. */
const dropping = (some: readonly string[]): readonly Edit[] =>
  some.map((node) => {
    let nth = 0;
    return instead(
      to([node], ({ fresh }) => fresh === true && nth++ % 3 === 1),
      unanswered('reset'),
    );
  });

/** A run holds chats through the balancer back once a node has failed one. */
const heldBack = instead(http({ balancer: true, chat: true }), { kind: 'withheld', because: 'would-trip-cooldown', detail: '' });

function found(edits: readonly Edit[], more: readonly string[] = [], otherwise: Partial<Cluster> = {}) {
  const checks = checksNamed('node-health', 'node-models', 'balancer-parity', 'route-matrix', 'latency', ...more);
  return diagnosedRerun({ record, checks, cluster: { routes, ...otherwise }, edits: [...edits, heldBack] })
    .findings.map(({ id, culprits }) => ({ id, nodes: culprits.filter(({ factor }) => factor === 'node').map(({ level }) => level) }))
    .toSorted((a, b) => nodes.indexOf(a.nodes[0] ?? '') - nodes.indexOf(b.nodes[0] ?? ''));
}

/** The finding, the responses of the faulty nodes, and the additional checks that detect the fault. */
const wrongs: readonly (readonly [string, (sick: readonly string[]) => readonly Edit[], (readonly string[])?])[] = [
  ['node-unreachable', down],
  ['node-completions-fail', (sick) => [instead(to(sick, isChat), serverError)]],
  ['node-drops-connections', dropping],
  ['node-slow', (sick) => late(sick)],
  ['node-rate-limits', limited],
  [
    'node-requests-hang',
    (sick) => [
      instead(
        to(sick, (request) => isChat(request) || /(api|v1)\/models$/.test(request.path)),
        timedOut,
      ),
    ],
  ],
  [
    'node-authentication-disabled',
    (sick) => [
      instead(
        to(sick, ({ path }) => path === '/health' || path === '/version'),
        answered(200, { status: 'ok', version: cluster.release }),
      ),
      instead(
        to(sick, ({ path }) => path.startsWith('/api/u/')),
        answered(401, { error: 'Authentication required. Use a valid API token.' }),
      ),
    ],
    ['identities'],
  ],
  [
    'node-on-another-database',
    (sick) => [instead(to(sick, isLookedUp), answered(403, { error: 'Invalid authentication token' }))],
    ['identities', 'shared-database'],
  ],
  ['node-cannot-reach-database', (sick) => [instead(to(sick, isLookedUp), serverError)], ['identities', 'shared-database']],
  ['node-disabled-provider', (sick) => [instead(to(sick, over('alpha')), answered(503, { detail: 'Provider temporarily unavailable' }))]],
  ['balancer-misses-node', (sick) => [patched(servedBy(sick), () => ({ servedBy: { raw: 'the first', node: nodes[0] ?? '' } }))]],
];

describe.each([1, 2, 3])('the same fault on %i of five nodes', (many) => {
  const sick = nodes.slice(-many);

  it.for(wrongs)('%s is one finding that names them, and blames nothing else', ([id, edits, more]) => {
    expect(found(edits(sick), more)).toEqual([{ id, nodes: sick }]);
  });

  it('balancer-cannot-reach-node is one finding that names them', () => {
    expect(found([badGateway(sick)])).toEqual([{ id: 'balancer-cannot-reach-node', nodes: sick }]);
  });

  it('certificate-expired is one finding that names them', () => {
    const handshakes = stored('node-certificate-expired@aisbf-1').observations.filter(({ question }) => question.kind === 'tls');
    const handshake: Edit = ({ question }) => {
      if (question.kind !== 'tls') return undefined;
      const like = namedIn('node-certificate-expired@aisbf-1', sick.includes(question.factors.node ?? '') ? 'aisbf-1' : 'aisbf-3');
      const same = handshakes.find((one) => one.question.key === question.key.replace(question.factors.node ?? '', like));
      return same && { outcome: same.outcome };
    };
    const edits = [
      handshake,
      instead(to(sick), { kind: 'unanswered', class: 'tls', message: 'certificate has expired' }),
      badGateway(sick),
    ];
    const secured = cluster.nodes.map((node) => ({ ...node, url: node.url.replace('http:', 'https:') }));
    expect(found(edits, ['tls'], { nodes: secured })).toEqual([{ id: 'certificate-expired', nodes: sick }]);
  });
});

describe('nodes that each have a rotation under another name', () => {
  const rotation = 'support-private-rotation';
  const renamed = (node: string) =>
    patched(
      to([node], ({ path }) => path === '/api/rotations'),
      ({ body }) => ({ body: body.replaceAll(rotation, `only-${node}`) }),
    );
  const unknown = (sick: readonly string[]) =>
    instead(
      to(sick, ({ chat }) => chat?.kind === 'rotation'),
      answered(400, { detail: `Rotation '${rotation}' not found. Available: []` }),
    );
  const foundOn = (sick: readonly string[]) => found([...sick.map(renamed), unknown(sick)], ['same-inventory']);

  it.each([1, 2, 3])('are the only suspects if they are %i of five', (many) => {
    const sick = nodes.slice(-many);
    expect(foundOn(sick)).toEqual([{ id: 'node-config-differs', nodes: sick }]);
  });
});

it('two of five nodes with the same other endpoint are one finding', () => {
  const drifted = nodes.slice(-2);
  const otherEndpoint = patched(
    to(drifted, ({ path }) => path === '/api/v1/providers'),
    ({ body }) => ({ body: body.replaceAll('alpha.internal', 'old.internal') }),
  );
  expect(found([otherEndpoint], ['same-inventory'])).toEqual([{ id: 'node-config-differs', nodes: drifted }]);
});

describe.each([
  ['nowhere', []],
  ['under another prefix', ['aisbf:blue:response:endpoint:x']],
])('entries of the response cache that lie %s', (_, keys) => {
  /** Six nodes that share their cache. */
  const six = stored('healthy@5');
  const completion = (id: string): string =>
    JSON.stringify({ id, object: 'chat.completion', created: 1, model: 'm', choices: [{ message: { role: 'assistant', content: 'ok' } }] });

  it.each([1, 2, 3])('on %i of six nodes name each of them, and blame nothing else', (many) => {
    const sick = six.started.cluster.nodes.map(({ id }) => id).slice(-many);
    const redis = (fields: object): Outcome => ({ kind: 'answered', answer: { kind: 'redis', ...fields } });
    const absent: Edit = ({ question, outcome }) =>
      sick.includes(question.factors.node ?? '') && outcome.kind === 'answered' && outcome.answer.kind === 'bracket'
        ? {
            outcome: {
              ...outcome,
              answer: { ...outcome.answer, after: [{ outcome: redis({ ttl: -2 }), satisfied: false, waitedMs: 2000 }] },
            },
          }
        : undefined;
    const edits = [
      absent,
      instead((request) => request.kind === 'redis' && request.op.name === 'scan', redis({ keys, truncated: false })),
      // The other nodes serve each other's completion; these call the provider again.
      patched(http({ chat: true }), (_, { question }) => {
        const { node = '' } = question.factors;
        return { body: completion(sick.includes(node) ? `of-${node}` : 'cached') };
      }),
    ];
    const { findings } = diagnosedRerun({ record: six, checks: checksNamed('node-health', 'shared-cache'), edits });
    expect(named(findings)).toEqual([`node-uses-another-cache: ${sick.map((node) => `node ${node}`).join(', ')}`]);
  });
});

describe('a fault on every node', () => {
  const ids = (edits: readonly Edit[]): readonly string[] => found(edits).map(({ id }) => id);

  it.each([
    ['node-slow', 'every-node-slow', (some: readonly string[]) => late(some)],
    ['node-rate-limits', 'every-node-rate-limits', limited],
    ['node-drops-connections', 'every-node-drops-connections', dropping],
  ])('is not %s but %s, unless one node is healthy', (own, every, edits) => {
    expect(found(edits(nodes))).toEqual([{ id: every, nodes: [] }]);
    expect(found(edits(nodes.slice(1)))).toEqual([{ id: own, nodes: nodes.slice(1) }]);
  });

  it('is still reported for every node if another node is down', () => {
    const [dead = '', ...living] = nodes;
    expect(ids([...dropping(living), ...down([dead])]).toSorted()).toEqual(['every-node-drops-connections', 'node-unreachable']);
  });

  it('is reported for one node if all others are down', () => {
    const [judged = '', ...dead] = nodes;
    expect(found([...limited([judged]), ...down(dead)]).filter(({ id }) => id !== 'node-unreachable')).toEqual([
      { id: 'node-rate-limits', nodes: [judged] },
    ]);
  });

  it('blames the slow providers if one provider responds in time', () => {
    expect(ids(late(nodes, over('beta', 'gamma')))).toEqual(['provider-slow', 'provider-slow']);
  });

  it('blames the provider if only that provider is slow', () => {
    expect(ids(late(nodes, over('alpha')))).toEqual(['provider-slow']);
  });

  it('one provider that is late on two of five nodes is not two slow nodes', () => {
    expect(found(late(nodes.slice(-2), over('alpha')))).toEqual([{ id: 'node-cannot-reach-provider', nodes: nodes.slice(-2) }]);
  });
});
