import { expect, test } from 'vitest';
import { alice, baseCluster, context } from '../../../../testing/checks/context.js';
import { answered, unanswered } from '../../../../testing/checks/outcomes.js';
import { twoWorkersEach } from '../../../../testing/stored/choices.js';
import { type Edit, http, httpOf, instead, sql } from '../../../../testing/stored/edits.js';
import { healthy } from '../../../../testing/stored/records.js';
import { goesRed } from '../../../../testing/stored/reds.js';
import { rerun } from '../../../../testing/stored/rerun.js';
import type { ConvergenceResponse, Outcome } from '../../../model/observation.js';
import type { Step } from '../../../model/probe-request.js';
import { sameUserConfig } from '../../verify/same-user-config/check.js';
import { configConvergence } from './check.js';

const [A, B, C] = ['aisbf-1', 'aisbf-2', 'aisbf-3'];
const at = (node: string): string => `${node}/probe/-/-/-`;
const others = [at(A), at(B)];
const checks = [configConvergence];

type Made = ConvergenceResponse['changes'][number];

/** Sets the outcome of one change in the series that is saved on aisbf-1. */
const changed =
  (name: string, change: (made: Made) => Partial<Made>): Edit =>
  ({ question, outcome }) => {
    if (!question.key.includes(`dashboard of ${A}`) || outcome.kind !== 'answered' || outcome.answer.kind !== 'convergence')
      return undefined;
    const changes = outcome.answer.changes.map((made) => (made.name === name ? { ...made, ...change(made) } : made));
    return { outcome: { kind: 'answered', answer: { ...outcome.answer, changes } } };
  };

/** Makes a node (by default the database) miss the change for the full 5 s. */
const notShown = (name: string, node?: string): Edit =>
  changed(name, ({ watched }) => ({
    watched: watched.map((one) => (one.node === node ? { ...(node && { node }), asked: 9, lastMs: 5000 } : one)),
  }));

const saveGets = (made: Outcome): readonly Edit[] => [changed('saved', () => ({ made, watched: [] }))];

/** Makes aisbf-3 return this response for every listing instead of showing the change. */
const listing = (name: string, outcome: Outcome): readonly Edit[] => [
  notShown(name, C),
  instead(http({ node: C, path: '/api/u/probe/models' }), outcome),
];
const EMPTY = answered(200, { object: 'list', data: [] });

/** The listing in which aisbf-3 showed the saved rotation. */
const withRotation = healthy().observations.find(
  (one) => one.question.factors.node === C && httpOf(one)?.body.includes('"rotation/aisbf-check-') === true,
);

const refusesLogin = (node: string): Edit =>
  instead(
    http({ node, path: /^\/dashboard/ }),
    answered(303, '', { headers: { location: '/dashboard/login?error=Invalid%20username%20or%20password' } }),
  );

goesRed(configConvergence, [
  {
    fault: 'a copy of the database',
    test: at(C),
    code: 'change-not-seen',
    data: { change: 'saved', withinMs: 5000, savedOn: A },
    stillGreen: others,
    edits: listing('saved', EMPTY),
  },
  {
    fault: 'a worker that the reload did not reach shows the old listing',
    test: at(C),
    status: 'not-applicable',
    code: 'inconclusive',
    data: { because: 'reload-of-one-worker' },
    stillGreen: others,
    edits: [...listing('saved', EMPTY), ...twoWorkersEach()],
  },
  {
    fault: 'the first node saves into a copy, so it fails and the next node is used',
    test: at(A),
    code: 'change-not-seen',
    data: { change: 'saved', stored: false },
    stillGreen: [at(B), at(C)],
    edits: [notShown('saved')],
  },
  {
    fault: 'the first node removes from a copy, so it fails and the next node is used',
    test: at(A),
    code: 'change-not-seen',
    data: { change: 'removed', stored: false },
    stillGreen: [at(B), at(C)],
    edits: [notShown('removed')],
  },
  {
    fault: 'a node keeps its cached listing despite a reload',
    record: 'node-keeps-user-config@aisbf-3',
    test: 'aisbf-3/probe/-/-/-',
    code: 'change-not-seen',
    data: { change: 'saved' },
    stillGreen: ['aisbf-1/probe/-/-/-', 'aisbf-2/probe/-/-/-'],
  },
  {
    fault: 'a node keeps listing the removed rotation',
    test: at(C),
    code: 'change-not-seen',
    data: { change: 'removed' },
    stillGreen: others,
    edits: listing('removed', withRotation?.outcome ?? EMPTY),
  },
  {
    fault: 'a node serves its old listing and could not be reloaded',
    test: at(C),
    status: 'unknown',
    code: 'inconclusive',
    data: { because: 'config-frozen' },
    stillGreen: others,
    edits: [...listing('saved', EMPTY), refusesLogin(C)],
  },
  {
    fault: 'a node does not know the token',
    record: 'node-on-sqlite@aisbf-2',
    test: 'aisbf-2/probe/-/-/-',
    code: 'refused',
    data: { refusal: 'unknown-token' },
    stillGreen: ['aisbf-1/probe/-/-/-', 'aisbf-3/probe/-/-/-'],
  },
  {
    fault: 'a listing with an unexpected body',
    test: at(C),
    code: 'garbage',
    stillGreen: others,
    edits: listing('saved', answered(200, { data: 'none' })),
  },
  {
    fault: 'a listing returns an error',
    test: at(C),
    code: 'unexpected-status',
    data: { status: 500 },
    stillGreen: others,
    edits: listing('saved', answered(500, 'Internal Server Error')),
  },
  {
    fault: 'a node is down',
    record: 'node-down@aisbf-2',
    test: 'aisbf-2/probe/-/-/-',
    code: 'no-answer',
    stillGreen: ['aisbf-1/probe/-/-/-', 'aisbf-3/probe/-/-/-'],
  },
  {
    fault: 'the first node does not save',
    test: at(A),
    code: 'unexpected-status',
    data: { status: 500 },
    stillGreen: [at(B), at(C)],
    edits: saveGets(answered(500, { success: false, error: 'no' })),
  },
  {
    fault: 'the first node returns an unexpected response to the save',
    test: at(A),
    code: 'garbage',
    edits: saveGets(answered(200, '<html>')),
  },
  {
    fault: 'the first node crashes on the save',
    test: at(A),
    code: 'no-answer',
    stillGreen: [at(B), at(C)],
    edits: saveGets(unanswered('reset')),
  },
  {
    fault: 'no dashboard accepts the login',
    test: at(C),
    status: 'not-evaluated',
    code: 'need-missing',
    edits: [A, B, C].map(refusesLogin),
  },
  { fault: 'MySQL down', record: 'mysql-down', test: 'aisbf-3/probe/-/-/-', status: 'unknown', code: 'store-unreachable' },
  { fault: 'mutates is not allowed', test: at(C), status: 'not-evaluated', code: 'withheld', cluster: { allow: ['spends'] } },
]);

test('uses one save for all nodes, then removes it and reloads every node', () => {
  const leftover = instead(sql(/rotation_id LIKE/), { kind: 'answered', answer: { kind: 'sql', rows: [{ id: 'aisbf-check-000-old' }] } });
  const { sent, results } = rerun({ checks, edits: [leftover] });
  expect([...results.values()].map(({ status }) => status)).toEqual(['pass', 'pass', 'pass']);
  const [series, ...more] = sent.filter((one) => one.kind === 'convergence');
  expect(more).toEqual([]);
  const said = (steps: readonly Step[] = []) => steps.map((step) => (step.kind === 'http' ? `${step.method} ${step.path}` : step.sql));
  // The leftover of a killed run is removed too. Rotations that this tool did not create are not queried.
  expect(sent.find((one) => one.kind === 'sql' && one.sql.includes('LIKE'))).toMatchObject({ params: ['aisbf-check-%', 'probe'] });
  expect(said(series?.setup)).toEqual(['DELETE /dashboard/api/rotation/aisbf-check-000-old']);
  const save = series?.changes[0]?.make;
  const saved = save?.kind === 'http' ? JSON.parse(JSON.stringify(save.body)).rotation_id : undefined;
  expect(said(series?.teardown)).toEqual([`DELETE /dashboard/api/rotation/${saved}`]);
  expect(series?.afterwards).toMatchObject([A, B, C].map((id) => ({ to: { id }, path: '/dashboard/user/reload-config' })));
});

test('reloads the nodes, so an earlier listing does not affect the result', () => {
  const { sent, results } = rerun({ checks: [sameUserConfig, configConvergence] });
  expect([...results.values()].filter(({ status }) => status !== 'pass')).toEqual([]);
  const watchers = sent.flatMap((one) => (one.kind === 'convergence' ? one.changes.flatMap((change) => change.watchers) : []));
  expect(watchers.filter(({ node }) => node !== undefined)).toMatchObject(
    [A, B, C, A, B, C].map((id) => ({ node: id, first: [{ to: { id }, path: '/dashboard/user/reload-config' }] })),
  );
});

test('does not apply in production or without a dashboard account of the dedicated test user', () => {
  const dashboards = (baseCluster.dashboards ?? []).filter(({ username }) => username !== 'alice');
  expect(configConvergence.notApplicable(context({ dashboards }))).toMatch(/dashboard login of the dedicated test user/);
  expect(configConvergence.notApplicable(context({ identities: [{ ...alice, harness: false }] }))).toMatch(/add .*harness: true/);
  expect(configConvergence.notApplicable(context({ identities: [{ ...alice, username: 'Alice' }] }))).toMatch(/login/);
  const { mysql: _, ...without } = context().cluster;
  expect(configConvergence.notApplicable({ ...context(), cluster: without })).toMatch(/MySQL/);
  expect(configConvergence.notApplicable(context({ convergence: { withinSeconds: 5, inProduction: false } }))).toMatch(/production/);
});

test('refers to passwords by name and never includes their values', () => {
  // A record holds no passwords, so this account gets one here.
  const dashboards = (baseCluster.dashboards ?? [])
    .slice(0, 1)
    .map((account) => ({ ...account, id: 'probe-dashboard', username: 'probe' }));
  const { sent } = rerun({ checks, cluster: { dashboards } });
  expect(sent.some(({ kind }) => kind === 'convergence')).toBe(true);
  expect(JSON.stringify(sent)).not.toContain('value of');
});
