import { expect, test } from 'vitest';
import { alice, baseCluster, context } from '../../../../testing/checks/context.js';
import { answered, unanswered } from '../../../../testing/checks/outcomes.js';
import { type Edit, instead, type Where } from '../../../../testing/stored/edits.js';
import { goesRed } from '../../../../testing/stored/reds.js';
import { rerun } from '../../../../testing/stored/rerun.js';
import { returning, rewritten } from '../../../../testing/stored/store-responses.js';
import type { Outcome } from '../../../model/observation.js';
import { revocation } from './check.js';

const NODES = ['aisbf-1', 'aisbf-2', 'aisbf-3'];
const caseOn = (node: string): string => `${node}/-/-/-/-`;
const N = caseOn('aisbf-3');
const others = ['aisbf-1', 'aisbf-2'].map(caseOn);

const KNOWN = answered(403, { error: 'User tokens cannot access global endpoints.' });
const isSeries: Where = ({ kind }) => kind === 'convergence';

/** Makes the node miss a change, and sets its last response and the time of that response. */
const missing = (node: string, change: string, last: Outcome, lastMs = 5000): readonly Edit[] => [
  instead(({ key, factors }) => factors.node === node && key.endsWith(` ${change}`), last),
  rewritten(isSeries, (response) => {
    if (response.kind !== 'convergence') return undefined;
    const changes = response.changes.map((one) =>
      one.name === change ? { ...one, watched: [...one.watched.filter((other) => other.node !== node), { node, asked: 2, lastMs }] } : one,
    );
    return { ...response, changes };
  }),
];

goesRed(revocation, [
  {
    fault: 'a node caches tokens',
    record: 'node-keeps-tokens@aisbf-2',
    test: caseOn('aisbf-2'),
    code: 'change-not-seen',
    data: {
      change: 'switched-off',
      withinMs: 5000,
      changes: [
        { change: 'added', shownMs: 75 },
        { change: 'switched-off', shownMs: null },
        { change: 'switched-on', shownMs: null },
        { change: 'deleted', shownMs: null },
      ],
    },
    stillGreen: ['aisbf-1', 'aisbf-3'].map(caseOn),
  },
  ...NODES.map((odd) => ({
    fault: 'a node still knows a disabled token',
    test: caseOn(odd),
    code: 'change-not-seen',
    data: { change: 'switched-off' },
    stillGreen: NODES.filter((node) => node !== odd).map(caseOn),
    edits: missing(odd, 'switched-off', KNOWN),
  })),
  {
    fault: 'a node forgets a disabled token but not a deleted one',
    test: N,
    code: 'change-not-seen',
    data: { change: 'deleted' },
    stillGreen: others,
    edits: missing('aisbf-3', 'deleted', KNOWN),
  },
  {
    fault: 'a node uses a copy of the database',
    record: 'node-on-other-database-server@aisbf-3',
    test: caseOn('aisbf-3'),
    code: 'change-not-seen',
    data: { change: 'added' },
    stillGreen: others,
  },
  {
    fault: 'authentication is off',
    record: 'node-auth-off@aisbf-3',
    test: caseOn('aisbf-3'),
    status: 'unknown',
    code: 'inconclusive',
    data: { because: 'authentication-off' },
    stillGreen: others,
  },
  {
    fault: 'a node is down',
    record: 'node-down@aisbf-2',
    test: caseOn('aisbf-2'),
    code: 'no-answer',
    data: { class: 'refused' },
    stillGreen: ['aisbf-1', 'aisbf-3'].map(caseOn),
  },
  {
    fault: 'a node goes down during the test',
    test: N,
    code: 'no-answer',
    stillGreen: others,
    edits: missing('aisbf-3', 'switched-off', unanswered('reset')),
  },
  {
    fault: 'a node rejects the token with an unexpected message',
    test: N,
    code: 'garbage',
    stillGreen: others,
    edits: missing('aisbf-3', 'added', answered(403, { error: 'go away' })),
  },
  {
    fault: 'a node returns an error',
    test: N,
    code: 'unexpected-status',
    data: { status: 500 },
    edits: missing('aisbf-3', 'added', answered(500, 'Internal Server Error')),
  },
  { fault: 'MySQL down', record: 'mysql-down', test: caseOn('aisbf-3'), status: 'unknown', code: 'store-unreachable' },
  { fault: 'MySQL rejects writes', record: 'mysql-read-only', test: caseOn('aisbf-3'), status: 'unknown', code: 'query-failed' },
  { fault: 'mutates is not allowed', test: N, status: 'not-evaluated', code: 'withheld', cluster: { allow: ['spends'] } },
]);

/** Makes the INSERT of the token match no user. */
const NO_USER: Outcome = {
  kind: 'answered',
  answer: { kind: 'convergence', changes: [{ name: 'added', made: returning([], 0), watched: [] }], problems: [] },
};

test('uses one token for all nodes and cleans it up', () => {
  const { sent, results } = rerun({ checks: [revocation] });
  expect(sent.map(({ kind }) => kind)).toEqual(['convergence']);
  expect([...results.values()].map(({ status }) => status)).toEqual(['pass', 'pass', 'pass']);
  for (const { changes, teardown } of sent.filter((request) => request.kind === 'convergence')) {
    const added = changes[0]?.make;
    const description = added?.kind === 'sql' ? added.params[1] : undefined;
    expect(teardown).toMatchObject([
      { sql: expect.stringMatching(/^DELETE FROM user_api_tokens /), params: expect.arrayContaining([description]) },
    ]);
  }
});

test('uses no other user if the database lacks the test user', () => {
  const { sent, results } = rerun({ checks: [revocation], edits: [instead(isSeries, NO_USER)] });
  expect(sent.map(({ key }) => key)).toEqual([expect.stringContaining('a token of probe')]);
  expect(results.get(`revocation/${N}`)).toMatchObject({ status: 'not-evaluated', code: 'need-missing' });
});

test('changes nothing in production unless the cluster file allows it, but runs in labs and staging', () => {
  const applies = (change: Parameters<typeof context>[0]) => revocation.notApplicable(context(change));
  const { convergence: _, ...undeclared } = baseCluster;
  expect(revocation.notApplicable({ ...context(), cluster: undeclared })).toMatch(/only tested in labs and staging/);
  expect(applies({ convergence: { withinSeconds: 5, inProduction: false } })).toMatch(/production/);
  expect(applies({ environment: 'Production', convergence: { withinSeconds: 5, inProduction: false } })).toMatch(/Production/);
  expect(applies({ environment: 'eu-prod', convergence: { withinSeconds: 5, inProduction: false } })).toMatch(/inProduction: true/);
  expect(revocation.notApplicable({ ...context(), cluster: { ...undeclared, environment: 'staging' } })).toBeUndefined();
  expect(applies({})).toBeUndefined();
});

test('does not apply without a writing account or a dedicated test user', () => {
  const { mysql: _, ...without } = context().cluster;
  expect(revocation.notApplicable({ ...context(), cluster: without })).toMatch(/writeUrl/);
  expect(revocation.notApplicable(context({ identities: [{ ...alice, harness: false }] }))).toMatch(
    /no dedicated test user; add .*harness: true/,
  );
});

test('does not fail a node if the run was interrupted before its time was up', () => {
  const judgedAfter = (lastMs: number) =>
    rerun({ checks: [revocation], edits: missing('aisbf-3', 'switched-off', KNOWN, lastMs) }).results.get(`revocation/${N}`);
  expect(judgedAfter(4_999)).toMatchObject({ status: 'not-evaluated', code: 'withheld', data: { because: 'interrupted' } });
  expect(judgedAfter(5_000)).toMatchObject({ status: 'fail', code: 'change-not-seen' });
});
