import { expect, test } from 'vitest';
import { alice, baseCluster, context } from '../../../../testing/checks/context.js';
import { answered, unanswered } from '../../../../testing/checks/outcomes.js';
import { twoWorkersEach } from '../../../../testing/stored/choices.js';
import { type Edit, http, instead, type Where } from '../../../../testing/stored/edits.js';
import { namedIn } from '../../../../testing/stored/random-names.js';
import { goesRed } from '../../../../testing/stored/reds.js';
import { rerun } from '../../../../testing/stored/rerun.js';
import type { Cluster, RateLimit } from '../../../cluster-file/cluster.js';
import { spreadLimit } from './check.js';

const testCase = '-/-/-/-/counted';
const NODES = ['aisbf-1', 'aisbf-2', 'aisbf-3'];

const declaring = (counted: RateLimit['counted']): Partial<Cluster> => ({
  rateLimit: { requests: 10, windowSeconds: 60, counted, identity: { ...alice, id: 'limited' } },
});
const cluster = declaring('node');

const isOfLimit: Where = (request) => request.kind === 'http' && request.bearer.kind === 'rate-limit';
const letThrough = instead(isOfLimit, answered(400, { detail: "Invalid config type. Use 'providers', 'rotations', or 'autoselects'" }));

/** Returns 429 for all requests after the given number, counted on that node or on all. */
function rejectedAfter(requests: number, { node, retryAfter = 60 }: { node?: string; retryAfter?: number } = {}): Edit {
  let sent = 0;
  const headers = { 'content-type': 'application/json', 'retry-after': String(retryAfter) };
  return instead(
    (request, one) => isOfLimit(request, one) && (node === undefined || request.factors.node === node) && ++sent > requests,
    answered(429, { error: 'Too many requests', retry_after: retryAfter }, { headers }),
  );
}

goesRed(spreadLimit, [
  {
    fault: 'each node counts separately, but the limit is declared for the cluster',
    record: 'limit-counted-per-node',
    test: testCase,
    code: 'limit-counted-otherwise',
    data: {
      declared: 'cluster',
      counted: 'node',
      refused: 1,
      byNode: {
        [namedIn('limit-counted-per-node', 'aisbf-1')]: { refused: 1, of: 301 },
        [namedIn('limit-counted-per-node', 'aisbf-2')]: { refused: 0, of: 100 },
      },
    },
  },
  {
    fault: 'all nodes share one count, but the limit is declared per node',
    test: testCase,
    code: 'limit-counted-otherwise',
    data: { declared: 'node', counted: 'cluster', refused: 4, of: 14 },
    cluster,
    edits: [letThrough, rejectedAfter(10)],
  },
  {
    fault: 'no limit is in force',
    test: testCase,
    code: 'limit-not-in-force',
    data: { counted: null, refused: 0 },
    cluster,
    edits: [letThrough],
  },
  {
    fault: 'two workers share the requests, and neither reaches the limit of a node',
    test: testCase,
    status: 'not-applicable',
    code: 'inconclusive',
    data: { because: 'limit-of-each-worker' },
    cluster,
    edits: [letThrough, ...twoWorkersEach()],
  },
  {
    fault: 'workers do not excuse a limit of the whole cluster',
    test: testCase,
    code: 'limit-not-in-force',
    cluster: declaring('cluster'),
    edits: [letThrough, ...twoWorkersEach()],
  },
  {
    fault: 'one node has a tighter limit',
    test: testCase,
    code: 'limit-tighter',
    data: { nodes: ['aisbf-2'] },
    cluster,
    edits: [letThrough, rejectedAfter(3, { node: 'aisbf-2' })],
  },
  {
    fault: 'all nodes have a tighter limit',
    test: testCase,
    code: 'limit-tighter',
    data: { nodes: NODES },
    cluster,
    edits: [letThrough, ...NODES.map((node) => rejectedAfter(2, { node }))],
  },
  {
    fault: 'only the first node has a tighter limit, which its share of the requests does not reach',
    test: testCase,
    code: 'limit-tighter',
    data: { nodes: ['aisbf-1'] },
    cluster,
    edits: [letThrough, rejectedAfter(7, { node: 'aisbf-1' })],
  },
  {
    fault: 'the identity was used shortly before',
    test: testCase,
    status: 'unknown',
    code: 'inconclusive',
    data: { because: 'used-before' },
    cluster,
    edits: [letThrough, rejectedAfter(6, { retryAfter: 20 })],
  },
  {
    fault: 'a node does not respond',
    test: testCase,
    code: 'no-answer',
    cluster,
    edits: [letThrough, instead(http({ node: 'aisbf-2' }), unanswered('refused'))],
  },
  {
    fault: 'the identity is rejected',
    test: testCase,
    status: 'unknown',
    code: 'inconclusive',
    data: { because: 'not-counted', status: 403 },
    cluster,
    edits: [instead(isOfLimit, answered(403, { error: 'You can only access your own user-specific endpoints.' }))],
  },
  {
    fault: 'a 429 has another cause',
    test: testCase,
    status: 'unknown',
    code: 'inconclusive',
    data: { because: 'not-counted', status: 429 },
    cluster,
    edits: [letThrough, instead(http({ node: 'aisbf-2' }), answered(429, { error: 'Daily request limit exceeded' }))],
  },
]);

test('passes a cluster-wide limit after one request over the limit and one more to every node', () => {
  const { results, sent } = rerun({ checks: [spreadLimit], cluster: declaring('cluster'), edits: [letThrough, rejectedAfter(10)] });
  expect(results.get(`spread-limit/${testCase}`)).toMatchObject({ status: 'pass', data: { counted: 'cluster' } });
  expect(sent).toHaveLength(11 + 3);
});

test('does not apply without a declared limit or with a single node', () => {
  const { rateLimit: _, ...without } = context().cluster;
  expect(spreadLimit.notApplicable({ ...context(), cluster: without })).toMatch(/no rateLimit/);
  expect(spreadLimit.notApplicable(context({ nodes: baseCluster.nodes.slice(0, 1) }))).toMatch(/one node/);
});
