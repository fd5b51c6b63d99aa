import { countBy } from 'es-toolkit';
import { describe, expect, test } from 'vitest';
import { context } from '../../../../testing/checks/context.js';
import { answered } from '../../../../testing/checks/outcomes.js';
import { diagnosedRerun } from '../../../../testing/stored/diagnosed.js';
import { type Edit, http, instead, type Where } from '../../../../testing/stored/edits.js';
import { labOf } from '../../../../testing/stored/other-sizes.js';
import { stored } from '../../../../testing/stored/records.js';
import { goesRed, type Red } from '../../../../testing/stored/reds.js';
import { oddities, rerun } from '../../../../testing/stored/rerun.js';
import { dashboardSession } from './check.js';

const NODES = ['aisbf-1', 'aisbf-2', 'aisbf-3'];
const honoured = (node: string): string => `${node}/dashboard/-/-/honoured`;
const login = (node: string): string => `${node}/dashboard/-/-/login`;
const sendsTo = (location: string) => answered(303, '', { headers: { location } });

/** These nodes refuse the sessions of all others, and all others refuse theirs. */
const apart = (...odd: readonly string[]): Edit =>
  instead((request) => {
    if (request.kind !== 'http' || !request.path.endsWith('/stats')) return false;
    const ends = [request.factors.node, request.jar?.split(' ').at(-1)];
    return ends[0] !== ends[1] && odd.some((node) => ends.includes(node));
  }, sendsTo('/dashboard/login'));

const refusesLogin = (node: string): Edit =>
  instead(http({ node, path: '/dashboard/login' }), sendsTo('/dashboard/login?error=Invalid%20username%20or%20password'));

goesRed(dashboardSession, [
  ...NODES.map(
    (odd): Red => ({
      fault: `${odd} has a secret of its own`,
      test: honoured(odd),
      code: 'session-refused',
      data: { honours: [odd], anchors: NODES },
      stillGreen: NODES.filter((node) => node !== odd).map(honoured),
      edits: [apart(odd)],
    }),
  ),
  {
    fault: 'a fourth node that is not an anchor has a different secret',
    record: 'healthy@3',
    test: honoured('aisbf-4'),
    code: 'session-refused',
    data: { honours: [] },
    stillGreen: [honoured('aisbf-1'), login('aisbf-4')],
    edits: [apart('aisbf-4')],
  },
  { fault: 'each has a secret of its own', test: honoured('aisbf-2'), code: 'differs-no-majority', edits: [apart(...NODES)] },
  {
    fault: 'of two nodes each has its own',
    record: 'healthy@2',
    test: honoured('aisbf-1'),
    code: 'differs-no-majority',
    edits: [apart('aisbf-2')],
  },
  {
    fault: 'the account is refused on one node',
    test: login('aisbf-1'),
    code: 'login-failed',
    stillGreen: [login('aisbf-2'), honoured('aisbf-1')],
    edits: [refusesLogin('aisbf-1')],
  },
  {
    fault: 'the account is refused everywhere',
    test: honoured('aisbf-1'),
    status: 'not-evaluated',
    code: 'need-missing',
    edits: NODES.map(refusesLogin),
  },
  {
    fault: 'the statistics fail',
    test: honoured('aisbf-3'),
    code: 'unexpected-status',
    data: { status: 500 },
    stillGreen: [honoured('aisbf-1')],
    edits: [instead(http({ node: 'aisbf-3', path: /\/stats$/ }), answered(500, 'Internal Server Error'))],
  },
  {
    fault: 'a redirect to another site',
    test: login('aisbf-3'),
    code: 'garbage',
    edits: [instead(http({ node: 'aisbf-3', method: 'POST' }), sendsTo('https://elsewhere.example/'))],
  },
]);

describe('a fourth node that rejects the sessions of the first three', () => {
  const ownSession: Where = (request, one) =>
    http({ node: 'aisbf-4', path: /\/stats$/ })(request, one) && request.kind === 'http' && request.jar?.endsWith('aisbf-4') === true;
  const withOwnSession = (...edits: readonly Edit[]) => ({
    record: stored('healthy@3'),
    checks: [dashboardSession],
    edits: [apart('aisbf-4'), ...edits],
  });
  const titlesWith = (...edits: readonly Edit[]) => diagnosedRerun(withOwnSession(...edits)).findings.map(({ title }) => title);

  test('has its own secret if it accepts its own session', () => {
    expect(titlesWith(instead(ownSession, answered(200, { enabled: true, hits: 0, misses: 0, backend: 'redis' })))).toEqual([
      'aisbf-4 signs dashboard sessions with its own secret',
    ]);
  });

  test('is not said to have its own secret if it rejects its own session too', () => {
    expect(titlesWith(instead(ownSession, sendsTo('/dashboard/login')))).toEqual(['aisbf-4 rejects all dashboard sessions, even its own']);
  });

  test.each([
    ['fails', answered(500, 'Internal Server Error')],
    ['is missing from the record', { kind: 'withheld', because: 'not-asked', detail: 'it was not sent' } as const],
  ])('keeps both likely causes if the request with its own session %s', (_, outcome) => {
    expect(titlesWith(instead(ownSession, outcome))).toEqual(['aisbf-4 rejects the dashboard sessions of other nodes']);
  });

  test('gets 1 request more than in a healthy cluster', () => {
    const healthyRun = rerun({ ...withOwnSession(), edits: [] });
    expect(rerun(withOwnSession()).sent).toHaveLength(healthyRun.sent.length + 1);
  });
});

test('the number of requests grows with the nodes, not with their square', () => {
  const { cluster, edits } = labOf(9);
  // A record holds no passwords, so this account gets one here.
  const dashboards = (context().cluster.dashboards ?? []).slice(0, 1).map((account) => ({ ...account, id: 'dashboard' }));
  const run = rerun({ checks: [dashboardSession], cluster: { ...cluster, dashboards }, edits });
  expect(oddities(run)).toEqual([]);
  expect(countBy(run.sent, (request) => (request.kind === 'http' ? request.to.kind : request.kind))).toEqual({
    node: 9 + 9 * 3,
    balancer: 1 + 10,
    sql: 1,
  });
  expect(run.sent.every(({ effect }) => effect === 'read')).toBe(true);
  expect(JSON.stringify(run.sent)).not.toContain('value of');
});

test('does not apply without an account or with only one node', () => {
  const { dashboards: _, ...without } = context().cluster;
  expect(dashboardSession.notApplicable({ ...context(), cluster: without })).toMatch(/no dashboard identity/);
  expect(dashboardSession.notApplicable(context({ nodes: without.nodes.slice(0, 1) }))).toMatch(/two nodes/);
});

test('a dashboard that is closed on every node is not tested, and one that is closed on a single node is a failure', () => {
  const closing = (nodes: readonly string[]) => {
    const edits = nodes.map((node) => instead(http({ node, path: /^\/dashboard/ }), answered(403, '<html>403 Forbidden</html>')));
    return rerun({ checks: [dashboardSession], edits }).results;
  };
  expect(new Set([...closing(NODES).values()].map(({ status }) => status))).toEqual(new Set(['not-applicable']));
  expect(closing(['aisbf-2']).get(`dashboard-session/${login('aisbf-2')}`)).toMatchObject({ status: 'fail', code: 'unexpected-status' });
});
