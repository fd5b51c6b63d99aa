import { expect, test } from 'vitest';
import { type Edit, http, patched } from '../../../../testing/stored/edits.js';
import { type Rerun, rerun } from '../../../../testing/stored/rerun.js';
import { inTurn, lacking, servedBy, unnamed } from '../../../../testing/stored/upstream-names.js';
import { requestsToReachAllNodes } from '../../../engine/balancer/balancer-roots.js';
import { caseId } from '../../../model/case-id.js';
import { routeMatrix } from '../../verify/route-matrix/check.js';
import { balancerParity } from './check.js';

const run = (...edits: readonly Edit[]): Rerun => rerun({ checks: [balancerParity], edits });
/** The statuses of the 3 nodes, followed by that of the balancer's responses. */
const statusesOf = ({ ctx, results }: Rerun) => balancerParity.cells(ctx).map((testCase) => results.get(caseId(testCase))?.status);

test('does not fail a balancer with token affinity, and sends it no made-up token', () => {
  const byToken = run(servedBy(({ bearer }) => (bearer.kind === 'none' ? 'aisbf-1' : 'aisbf-2')));
  expect(statusesOf(byToken)).toEqual(['pass', 'pass', 'not-applicable', 'pass']);
  expect(new Set(byToken.sent.flatMap((request) => (request.kind === 'http' ? request.bearer.kind : [])))).toEqual(
    new Set(['none', 'identity']),
  );
});

test('accepts a balancer with client address affinity', () => {
  expect(statusesOf(run(servedBy(({ fromAddress = 0 }) => `aisbf-${1 + (fromAddress % 3)}`)))).toEqual(['pass', 'pass', 'pass', 'pass']);
});

test.each([
  [['aisbf-1', 'aisbf-2', 'aisbf-3'], 'pass'],
  [['aisbf-1', 'aisbf-2'], 'fail'],
])("behind a cache that serves GET / without an upstream header, with upstreams %j, the third node's status is %s", (upstreams, status) => {
  // Other clients request addresses that the cache does not hold.
  const cached: Edit = (one) => (one.question.kind === 'http' && one.question.path === '/' ? unnamed(one) : undefined);
  expect(statusesOf(run(inTurn(...upstreams), cached))).toEqual(['pass', 'pass', status, 'pass']);
});

test('probes as other clients only if a node got no request', () => {
  expect(run().sent.some((request) => request.kind === 'http' && request.fromAddress !== undefined)).toBe(false);
});

test('recognizes a node by its unique response if there is no upstream header, and says so', () => {
  const { results } = rerun({
    checks: [balancerParity],
    cluster: { entry: { url: 'https://balancer' } },
    edits: [inTurn('aisbf-1', 'aisbf-2', 'aisbf-3'), lacking('aisbf-2', 'rotations'), unnamed],
  });
  expect(results.get('balancer-parity/aisbf-2/-/-/balancer/reach')).toMatchObject({ status: 'pass', data: { by: 'effect' } });
  expect(results.get('balancer-parity/aisbf-2/-/-/balancer/reach')?.reason).toContain('recognised by its responses');
  // The other nodes respond identically, so they cannot be distinguished.
  expect(results.get('balancer-parity/aisbf-1/-/-/balancer/reach')).toMatchObject({ status: 'not-evaluated', code: 'need-missing' });
  expect(results.get('balancer-parity/-/-/-/balancer/answers')).toMatchObject({
    status: 'pass',
    data: { byNode: { 'aisbf-2': { of: 8, by: 'effect' } } },
  });
});

test.each([1, 2, 3, 7, 12, 20])('with %i nodes, a fair balancer misses a node in at most 1 run of 1000', (nodes) => {
  const requests = requestsToReachAllNodes(nodes);
  expect(nodes === 1 ? 0 : nodes * (1 - 1 / nodes) ** requests).toBeLessThanOrEqual(0.001);
  expect(requests).toBeGreaterThanOrEqual(2 * nodes);
});

test('attributes a chat to an unknown upstream only if that cannot be a declared node under another name', () => {
  const chatsFromPod = patched(http({ balancer: true, chat: true }), () => ({ servedBy: { raw: 'pod' } }));
  const namesPod = (...upstreams: readonly string[]): boolean => {
    const { results } = rerun({ checks: [balancerParity, routeMatrix], edits: [inTurn(...upstreams), chatsFromPod] });
    return [...results].some(([id, { data }]) => id.startsWith('route-matrix') && data['servedRaw'] === 'pod');
  };
  expect(namesPod('aisbf-1', 'aisbf-2', 'pod')).toBe(false);
  expect(namesPod('aisbf-1', 'aisbf-2', 'aisbf-3', 'pod')).toBe(true);
});
