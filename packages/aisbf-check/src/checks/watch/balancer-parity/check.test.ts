import { answered, unanswered } from '../../../../testing/checks/outcomes.js';
import { http, instead, patched } from '../../../../testing/stored/edits.js';
import { namedIn } from '../../../../testing/stored/random-names.js';
import { goesRed } from '../../../../testing/stored/reds.js';
import { inTurn, lacking, servedBy, unnamed } from '../../../../testing/stored/upstream-names.js';
import { balancerParity } from './check.js';

const ANSWERS = '-/-/-/balancer/answers';
const reach = (node: string): string => `${node}/-/-/balancer/reach`;
const withoutHeader = { entry: { url: 'https://balancer' } };

goesRed(balancerParity, [
  {
    fault: 'balancer misses a node',
    record: 'balancer-misses-node@aisbf-3',
    test: reach('aisbf-3'),
    code: 'node-not-reached',
    data: { requests: 44, by: 'header' },
    stillGreen: [reach('aisbf-1'), ANSWERS],
  },
  {
    fault: 'every response through the balancer is slow',
    record: 'balancer-slow',
    test: ANSWERS,
    code: 'too-slow',
    data: { ms: 2203, directMs: 35 },
  },
  {
    fault: 'balancer misses a dead node',
    test: reach('aisbf-3'),
    status: 'unknown',
    code: 'inconclusive',
    data: { because: 'node-does-not-answer' },
    edits: [inTurn('aisbf-1', 'aisbf-2'), instead(http({ node: 'aisbf-3' }), unanswered('refused'))],
  },
  { fault: 'no header declared', record: 'haproxy-tcp', test: reach('aisbf-3'), status: 'not-evaluated', code: 'need-missing' },
  { fault: 'header declared, not sent', test: reach('aisbf-3'), status: 'unknown', code: 'inconclusive', edits: [unnamed] },
  {
    fault: 'unknown upstream',
    record: 'balancer-keeps-dead-node',
    test: ANSWERS,
    code: 'unknown-upstream',
    data: {
      upstreams: { retired: 6 },
      failed: 6,
      of: 24,
      period: { every: 4, first: 3, of: 24 },
      direct: { failed: 0, of: 18 },
      excess: true,
    },
  },
  {
    fault: 'unknown upstream without a header',
    record: 'balancer-keeps-dead-node',
    test: ANSWERS,
    code: 'balancer-failed',
    data: { failed: 6, of: 24, statuses: { 502: 6 }, period: { every: 4 }, excess: true, byNode: {} },
    edits: [unnamed],
  },
  {
    fault: 'a dead node behind the balancer',
    record: 'node-down@aisbf-2',
    test: ANSWERS,
    code: 'balancer-failed',
    data: {
      byNode: { [namedIn('node-down@aisbf-2', 'aisbf-1')]: { failed: 0 }, [namedIn('node-down@aisbf-2', 'aisbf-2')]: { failed: 8, of: 8 } },
      period: { every: 3 },
      direct: { failed: 6, of: 18 },
      excess: false,
    },
  },
  {
    fault: 'no header, and the missed node has a unique response',
    test: reach('aisbf-3'),
    code: 'node-not-reached',
    data: { by: 'effect', requests: 44 },
    cluster: withoutHeader,
    edits: [inTurn('aisbf-1', 'aisbf-2'), lacking('aisbf-3', 'rotations'), lacking('aisbf-2', 'autoselect'), unnamed],
  },
  {
    fault: 'no header, and identical responses that may come from one node',
    test: reach('aisbf-3'),
    status: 'not-evaluated',
    code: 'need-missing',
    data: { declare: 'entry.upstreamHeader' },
    cluster: withoutHeader,
    edits: [inTurn('aisbf-1', 'aisbf-2'), lacking('aisbf-3', 'rotations'), unnamed],
  },
  {
    fault: 'the balancer sends every client to one node',
    test: reach('aisbf-3'),
    status: 'not-applicable',
    code: 'inconclusive',
    data: { because: 'one-node-only' },
    stillGreen: [reach('aisbf-1')],
    edits: [inTurn('aisbf-1')],
  },
  {
    fault: 'the balancer has address affinity and misses a node',
    test: reach('aisbf-3'),
    code: 'node-not-reached',
    stillGreen: [reach('aisbf-1'), reach('aisbf-2')],
    edits: [servedBy(({ fromAddress = 0 }) => `aisbf-${1 + (fromAddress % 2)}`)],
  },
  {
    fault: 'no header, and the balancer generates every response itself',
    test: reach('aisbf-3'),
    status: 'unknown',
    code: 'inconclusive',
    data: { by: 'effect', because: 'no-node-answered' },
    cluster: withoutHeader,
    edits: [lacking('aisbf-3', 'rotations'), instead(http({ balancer: true }), answered(502, '<html>Bad Gateway</html>'))],
  },
  {
    fault: 'no header, and an unnamed upstream matches no declared node',
    test: ANSWERS,
    code: 'unknown-upstream',
    data: { failed: 0, upstreams: { 'an upstream without a name': 6 } },
    cluster: withoutHeader,
    edits: [inTurn('aisbf-1', 'aisbf-2', 'aisbf-3', 'pod'), lacking('pod', 'rotations'), unnamed],
  },
  {
    fault: 'one node has a name at the balancer that the file does not know',
    test: reach('aisbf-3'),
    status: 'not-evaluated',
    code: 'need-missing',
    data: { declare: 'nodes[].upstream', upstreams: ['pod'] },
    stillGreen: [reach('aisbf-1'), ANSWERS],
    edits: [inTurn('aisbf-1', 'aisbf-2', 'pod')],
  },
  {
    fault: 'every node has such a name',
    record: 'q47-upstreams-are-pods',
    test: reach('aisbf-3'),
    status: 'not-evaluated',
    code: 'need-missing',
    data: { upstreams: ['10.42.0.17+8080', '10.42.1.9+8080', '10.42.2.31+8080'] },
    stillGreen: [ANSWERS],
  },
  {
    fault: 'an extra upstream with correct responses',
    test: ANSWERS,
    code: 'unknown-upstream',
    data: { failed: 0, upstreams: { pod: 6 } },
    edits: [inTurn('aisbf-1', 'aisbf-2', 'aisbf-3', 'pod')],
  },
  {
    fault: 'an upstream that replaces a node and matches none',
    test: ANSWERS,
    code: 'unknown-upstream',
    data: { failed: 0, upstreams: { pod: 8 } },
    edits: [inTurn('aisbf-1', 'aisbf-2', 'pod'), lacking('pod', 'rotations')],
  },
  {
    fault: 'the balancer does not respond',
    test: ANSWERS,
    code: 'no-answer',
    data: { class: 'refused', failed: 24, of: 24 },
    edits: [instead(http({ balancer: true }), unanswered('refused'))],
  },
  {
    fault: 'malformed responses through the balancer',
    test: ANSWERS,
    code: 'balancer-failed',
    data: { statuses: { 200: 24 }, direct: { failed: 18, of: 18 }, excess: false },
    edits: [patched(http(), () => ({ status: 200, headers: { 'content-type': 'text/html' }, body: '<html>' }))],
  },
]);
