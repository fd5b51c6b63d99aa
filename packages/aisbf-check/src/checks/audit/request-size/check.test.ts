import { expect, test } from 'vitest';
import { answered, unanswered } from '../../../../testing/checks/outcomes.js';
import { type Edit, http, instead, type Where } from '../../../../testing/stored/edits.js';
import { goesRed } from '../../../../testing/stored/reds.js';
import { type RerunOptions, rerun } from '../../../../testing/stored/rerun.js';
import type { Outcome } from '../../../model/observation.js';
import { requestSize } from './check.js';

const testCase = '-/-/-/balancer/-';
const TOO_LARGE = answered(413, '<title>413 Request Entity Too Large</title>');
const LIMIT = { declared: 2_000_000, accepted: 125_000, refused: 500_000, response: 'HTTP 413 413 Request Entity Too Large' };

const isLarge: Where = (request) => request.kind === 'http' && (request.bodyBytes ?? 0) > 200_000;
const isLargeAtBalancer: Where = (request, one) => isLarge(request, one) && http({ balancer: true })(request, one);
const inconclusive = (because: string) => ({ status: 'unknown', code: 'inconclusive', data: { because } }) as const;

/** Replaces the outcome of the selected requests through the balancer. They are numbered from 0. */
function byTurn(isChosen: (nth: number) => boolean, outcome: Outcome): Edit {
  let nth = 0;
  return instead((request, one) => http({ balancer: true })(request, one) && isChosen(nth++), outcome);
}

goesRed(requestSize, [
  { fault: 'the balancer has a lower limit', record: 'balancer-limits-request-size', test: testCase, code: 'size-refused', data: LIMIT },
  {
    fault: 'the nodes have a lower limit too',
    test: testCase,
    code: 'size-refused-by-nodes',
    data: { declared: 2_000_000, accepted: 125_000 },
    edits: [instead(isLarge, answered(413, 'Payload Too Large'))],
  },
  {
    fault: 'every second request fails',
    test: testCase,
    ...inconclusive('intermittent'),
    edits: [byTurn((nth) => nth % 2 === 0, answered(502, '<html>Bad Gateway</html>'))],
  },
  {
    fault: 'the balancer times out before a node has read a large request',
    test: testCase,
    ...inconclusive('gateway-timeout'),
    edits: [instead(isLargeAtBalancer, answered(504, '<title>504</title>'))],
  },
  {
    fault: 'the balancer rate-limits this client, but accepts a small request by chance',
    test: testCase,
    ...inconclusive('rate-limited'),
    edits: [instead(isLargeAtBalancer, answered(429, '<title>429</title>'))],
  },
  {
    fault: 'the nodes rate-limit this client and close the connection of a large request',
    test: testCase,
    ...inconclusive('rate-limited'),
    edits: [
      byTurn((nth) => nth > 1, answered(429, { detail: 'Rate limit exceeded' })),
      instead(isLarge, answered(502, '<title>502 Bad Gateway</title>')),
    ],
  },
  {
    fault: 'the first identity is rejected, and the second finds the limit',
    test: testCase,
    code: 'size-refused',
    edits: [
      instead(http({ identity: 'ops' }), answered(403, { error: 'User tokens cannot access global endpoints.' })),
      instead(http({ identity: 'probe' }), answered(404, { detail: 'Not found' })),
      instead(isLargeAtBalancer, TOO_LARGE),
    ],
  },
  {
    fault: 'the balancer does not respond',
    test: testCase,
    ...inconclusive('no-node-answered'),
    edits: [instead(http({ balancer: true }), unanswered('refused'))],
  },
  {
    fault: 'no size is declared',
    record: 'balancer-limits-request-size',
    test: testCase,
    status: 'not-evaluated',
    code: 'need-missing',
    data: { declare: 'entry.maxBodyBytes' },
    cluster: { entry: { url: 'https://balancer' } },
  },
  {
    fault: 'a proxy in front of this node has a lower limit',
    record: 'node-limits-request-size@aisbf-1',
    test: 'aisbf-1/-/-/-/-',
    code: 'size-refused',
    data: LIMIT,
  },
  { fault: 'this node is down', record: 'node-down@aisbf-2', test: 'aisbf-2/-/-/-/-', ...inconclusive('no-node-answered') },
]);

test('does not repeat a request that got no response', () => {
  const edits = [instead(isLargeAtBalancer, { kind: 'unanswered', class: 'headers-timeout', message: 'too late' })];
  const { sent, results } = rerun({ checks: [requestSize], edits });
  expect([...results.values()].filter(({ status }) => status !== 'pass')).toMatchObject([
    { status: 'unknown', data: { because: 'timeout' } },
  ]);
  expect(sent).toHaveLength(4);
});

function sizesIn(options: RerunOptions): readonly unknown[] {
  const { sent } = rerun({ checks: [requestSize], ...options });
  for (const request of sent) {
    expect(request).toMatchObject({ effect: 'read', body: { model: expect.stringMatching(/^aisbf-check-no-such-provider\//) } });
    expect(request).not.toHaveProperty('chat');
  }
  return sent.map((request) => (request.kind === 'http' ? request.bodyBytes : undefined));
}

test('calls no provider and sends nothing larger than declared', () => {
  expect(sizesIn({ cluster: { allow: [] } })).toEqual(Array(4).fill(2_000_000));
});

test('sends at most 64 MiB in total to many nodes', () => {
  const nodes = Array.from({ length: 100 }, (_, at) => ({ id: `n${at}`, url: `http://n${at}` }));
  const [balancer, ...direct] = sizesIn({
    cluster: { allow: [], nodes },
    edits: [instead(http(), answered(404, { detail: 'Not found' }))],
  });
  expect(balancer).toBe(2_000_000);
  expect(direct).toEqual(Array(100).fill(Math.floor((64 * 1024 * 1024) / 100)));
});

test('reports the declared size for a node that refuses the smaller request of a large cluster', () => {
  const nodes = Array.from({ length: 100 }, (_, at) => ({ id: `n${at}`, url: `http://n${at}` }));
  const { results } = rerun({
    checks: [requestSize],
    cluster: { allow: [], nodes },
    edits: [instead(http(), answered(404, { detail: 'Not found' })), instead(isLarge, TOO_LARGE)],
  });
  expect(results.get('request-size/n0/-/-/-/-')).toMatchObject({ code: 'size-refused', data: { declared: 2_000_000 } });
});
