import { describe, expect, test } from 'vitest';
import { checksNamed } from '../../testing/stored/checks-named.js';
import { diagnosedRerun } from '../../testing/stored/diagnosed.js';
import { type Edit, http, sql, type Where } from '../../testing/stored/edits.js';
import { fromAfar, laterBy, loginsLaterBy } from '../../testing/stored/from-afar.js';
import { healthy } from '../../testing/stored/records.js';
import { oddities, type RerunOptions, rerun } from '../../testing/stored/rerun.js';
import type { Cluster } from '../cluster-file/cluster.js';

const FAR_MS = 300;
const everything: Where = () => true;
const either =
  (...filters: readonly Where[]): Where =>
  (request, stored) =>
    filters.some((where) => where(request, stored));
const toNodes: Where = (request) => request.kind === 'http' && request.to.kind === 'node';
const toBalancer = http({ balancer: true });
const secondNode = http({ node: 'aisbf-2' });
const lookUps: Where = (request) =>
  request.kind === 'http' && (request.bearer.kind === 'wrong' || (request.bearer.kind === 'identity' && request.bearer.id !== 'ops'));

const { nodes, entry = expect.unreachable() } = healthy().started.cluster;
const overTls = <T extends { readonly url: string }>(target: T): T => ({ ...target, url: target.url.replace('http:', 'https:') });
const TLS_AT_BALANCER: Partial<Cluster> = { entry: overTls(entry) };
const TLS: Partial<Cluster> = { ...TLS_AT_BALANCER, nodes: nodes.map(overTls) };

const run = (checks: readonly string[], edits: readonly Edit[], more: RerunOptions = {}) =>
  rerun({ checks: checksNamed(...checks), edits, ...more });

describe('nodes and the balancer', () => {
  const CHECKS = ['node-health', 'balancer-parity', 'identities'];
  const far = fromAfar(everything, FAR_MS);
  const farOverTls = fromAfar(everything, FAR_MS, 2);
  const SLOW_NODE = ['node-health/aisbf-2/-/-/-/steady: fail too-slow'];
  const SLOW_BALANCER = ['balancer-parity/-/-/-/balancer/answers: fail delayed'];

  test.for<[string, readonly Edit[], Partial<Cluster>, readonly string[]]>([
    ['all are far', [far], {}, []],
    ['all are far, with TLS 1.3', [farOverTls], TLS, []],
    ['all are far, and only the balancer has TLS 1.2', [fromAfar(toNodes, FAR_MS), fromAfar(toBalancer, FAR_MS, 3)], TLS_AT_BALANCER, []],
    ['the balancer is reached over a longer way', [far, fromAfar(toBalancer, 250)], {}, []],
    ['one node is farther than the others', [fromAfar(everything, 80), fromAfar(secondNode, 220)], {}, []],
    ['only one node is a little farther', [fromAfar(secondNode, 130, 2)], TLS, []],
    ['only one node is behind a slow link', [fromAfar(secondNode, FAR_MS, 2)], TLS, SLOW_NODE],
    ['a near node is slow', [laterBy(secondNode, 400)], {}, SLOW_NODE],
    ['a far node is slow', [far, laterBy(secondNode, 400)], {}, SLOW_NODE],
    ['a far node is slow, with TLS', [farOverTls, laterBy(secondNode, 400)], TLS, SLOW_NODE],
    ['a node takes a second for each step of a handshake', [fromAfar(secondNode, 1000, 2)], TLS, SLOW_NODE],
    ['a far balancer is slow', [far, laterBy(toBalancer, 1200)], {}, SLOW_BALANCER],
  ])('%s', ([, edits, cluster, failures]) => {
    expect(oddities(run(CHECKS, edits, { cluster }))).toEqual(failures);
  });

  test('a result states whole durations, and the share of the distance', () => {
    const { data } = run(CHECKS, [far, laterBy(secondNode, 800)]).results.get('node-health/aisbf-2/-/-/-/steady') ?? expect.unreachable();
    expect(data['ms']).toBeGreaterThanOrEqual(FAR_MS + 800);
    expect(data['othersMs']).toBeGreaterThanOrEqual(FAR_MS);
    expect(data['distanceMs']).toBeGreaterThanOrEqual(FAR_MS);
  });

  test.for([
    [800, 'warning'],
    [1500, 'error'],
  ] as const)('a far node that is %i ms slower gets the severity of a near one, %s', ([ms, severity]) => {
    const { findings } = diagnosedRerun({ checks: checksNamed(...CHECKS), edits: [far, laterBy(secondNode, ms)] });
    expect(findings).toMatchObject([{ id: 'node-slow', severity }]);
  });

  test.for([
    ['the nodes are slow too', laterBy(everything, 150)],
    ['all are far', fromAfar(everything, 80)],
  ] as const)('a balancer that adds more than a second is an error if %s', ([, edit]) => {
    const { findings } = diagnosedRerun({ checks: checksNamed(...CHECKS), edits: [edit, laterBy(toBalancer, 1200)] });
    expect(findings).toMatchObject([{ id: 'balancer-slow', severity: 'error' }]);
  });

  test.for([
    ['is far and has TLS 1.2', fromAfar(toBalancer, FAR_MS, 3), 'warning'],
    ['is slow', laterBy(toBalancer, 1200), 'error'],
    [
      'is slow to connect',
      laterBy((request, stored) => request.kind === 'http' && request.fresh === true && toBalancer(request, stored), 1500),
      'error',
    ],
  ] as const)('the severity if only the balancer %s', ([, edit, severity]) => {
    const checks = checksNamed(...CHECKS, 'private-responses');
    const { findings } = diagnosedRerun({ checks, edits: [fromAfar(toNodes, 30), edit], cluster: TLS_AT_BALANCER });
    expect(findings).toMatchObject([{ id: 'balancer-slow', severity }]);
  });

  test('a declared limit counts the whole time', () => {
    const routes = healthy().started.cluster.routes.map((route) => ({ ...route, expect: { ...route.expect, maxLatencyMs: 250 } }));
    const { results } = run(['latency'], [far], { cluster: { routes } });
    expect([...results.values()].map(({ code }) => code)).toContain('too-slow');
  });
});

describe('a far MySQL', () => {
  const far = fromAfar(everything, FAR_MS, 2);
  const plainLogins = loginsLaterBy(5 * FAR_MS);
  const tlsLogins = loginsLaterBy(8 * FAR_MS);
  // Only a lookup that is sent right after a paced request finds an open connection.
  let pacedRound = -1;
  const firstLookUpsConnect = laterBy((request, stored) => {
    if (request.kind !== 'http' || request.fresh) return false;
    if (request.pauseMs !== undefined) pacedRound = stored.round;
    return lookUps(request, stored) && stored.round !== pacedRound + 1;
  }, 2 * FAR_MS);
  const isStalled: Where = (request, { round }) => (request.kind === 'sql' || request.kind === 'http') && round % 3 !== 0;
  const stalls = laterBy((request, stored) => either(sql(), lookUps)(request, stored) && isStalled(request, stored), 900);
  const slowLogins = [loginsLaterBy(400), laterBy(lookUps, 400)];

  test.for<[string, readonly Edit[], string]>([
    ['is healthy', [plainLogins], 'no failure'],
    ['is healthy, with TLS', [tlsLogins], 'no failure'],
    ['is healthy, and each lookup opened a connection', [tlsLogins, firstLookUpsConnect], 'no failure'],
    ['is farther than the nodes', [tlsLogins, laterBy(sql(), 250), loginsLaterBy(2000)], 'no failure'],
    ['is slow to connect', [plainLogins, ...slowLogins], 'slow-to-connect'],
    ['is slow to connect, with TLS', [tlsLogins, ...slowLogins], 'slow-to-connect'],
    ['is slow to connect, and each lookup opened a connection', [tlsLogins, firstLookUpsConnect, ...slowLogins], 'slow-to-connect'],
    ['stalls during most statements', [plainLogins, stalls], 'pauses'],
    ['is slow for each statement', [plainLogins, laterBy(either(sql(), lookUps), 300)], 'slow'],
  ])('%s', ([, edits, expected]) => {
    for (const checks of [['identities'], ['identities', 'node-health', 'redis-health']]) {
      const result = run(['database-state', ...checks], [far, ...edits], { cluster: TLS }).results.get('database-state/-/-/-/-/speed');
      const isClear = result?.status === 'pass' || result?.status === 'not-applicable';
      expect(isClear ? 'no failure' : result?.data['delay'], checks.join()).toBe(expected);
    }
  });
});
