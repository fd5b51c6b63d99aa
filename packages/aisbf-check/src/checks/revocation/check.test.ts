import { expect, test } from 'vitest';
import { alice, baseCluster, context } from '../../../testing/checks/context.js';
import { answered, unanswered } from '../../../testing/checks/outcomes.js';
import { type Edit, instead, type Where } from '../../../testing/stored/edits.js';
import { goesRed } from '../../../testing/stored/reds.js';
import { rerun } from '../../../testing/stored/rerun.js';
import { returning, rewritten } from '../../../testing/stored/store-responses.js';
import type { Outcome } from '../../model/observation.js';
import { revocation } from './check.js';

const NODES = ['aisbf-1', 'aisbf-2', 'aisbf-3'];
const cellOf = (node: string): string => `${node}/-/-/-/-`;
const N = cellOf('aisbf-3');
const others = ['aisbf-1', 'aisbf-2'].map(cellOf);
/** The nodes beside `xilokimu` in the records that have it. */
const besideXilokimu = ['lokiguha', 'guwebalo'].map(cellOf);

const KNOWN = answered(403, { error: 'User tokens cannot access global endpoints.' });
const isSeries: Where = ({ kind }) => kind === 'convergence';

/** The node does not show that change: this is its last response, so long after the change. */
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
    fault: 'it keeps tokens that it once found',
    record: 'node-keeps-tokens@aisbf-2',
    cell: cellOf('guwebalo'),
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
    stillGreen: ['lokiguha', 'xilokimu'].map(cellOf),
  },
  ...NODES.map((odd) => ({
    fault: 'it still knows a token that is switched off',
    cell: cellOf(odd),
    code: 'change-not-seen',
    data: { change: 'switched-off' },
    stillGreen: NODES.filter((node) => node !== odd).map(cellOf),
    edits: missing(odd, 'switched-off', KNOWN),
  })),
  {
    fault: 'it lets go of what is switched off, not of what is deleted',
    cell: N,
    code: 'change-not-seen',
    data: { change: 'deleted' },
    stillGreen: others,
    edits: missing('aisbf-3', 'deleted', KNOWN),
  },
  {
    fault: 'a copy of the database',
    record: 'node-on-other-database-server@aisbf-3',
    cell: cellOf('xilokimu'),
    code: 'change-not-seen',
    data: { change: 'added' },
    stillGreen: besideXilokimu,
  },
  {
    fault: 'authentication is off',
    record: 'node-auth-off@aisbf-3',
    cell: cellOf('xilokimu'),
    status: 'unknown',
    code: 'inconclusive',
    data: { because: 'authentication-off' },
    stillGreen: besideXilokimu,
  },
  {
    fault: 'down',
    record: 'node-down@aisbf-2',
    cell: cellOf('guwebalo'),
    code: 'no-answer',
    data: { class: 'refused' },
    stillGreen: ['lokiguha', 'xilokimu'].map(cellOf),
  },
  {
    fault: 'it dies half way',
    cell: N,
    code: 'no-answer',
    stillGreen: others,
    edits: missing('aisbf-3', 'switched-off', unanswered('reset')),
  },
  {
    fault: 'a refusal in words of its own',
    cell: N,
    code: 'garbage',
    stillGreen: others,
    edits: missing('aisbf-3', 'added', answered(403, { error: 'go away' })),
  },
  {
    fault: 'an error',
    cell: N,
    code: 'unexpected-status',
    data: { status: 500 },
    edits: missing('aisbf-3', 'added', answered(500, 'Internal Server Error')),
  },
  { fault: 'MySQL down', record: 'mysql-down', cell: cellOf('lodibadi'), status: 'unknown', code: 'store-unreachable' },
  { fault: 'MySQL takes no writes', record: 'mysql-read-only', cell: cellOf('lodibadi'), status: 'unknown', code: 'query-failed' },
  { fault: 'nothing may be changed', cell: N, status: 'not-evaluated', code: 'withheld', cluster: { allow: ['spends'] } },
]);

/** The statement that adds a token finds no such user. */
const NO_USER: Outcome = {
  kind: 'answered',
  answer: { kind: 'convergence', changes: [{ name: 'added', made: returning([], 0), watched: [] }], problems: [] },
};

test('one token serves all nodes and leaves nothing behind', () => {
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

test('no other user stands in for a test user that the database lacks', () => {
  const { sent, results } = rerun({ checks: [revocation], edits: [instead(isSeries, NO_USER)] });
  expect(sent.map(({ key }) => key)).toEqual([expect.stringContaining('a token of probe')]);
  expect(results.get(`revocation/${N}`)).toMatchObject({ status: 'not-evaluated', code: 'need-missing' });
});

test('production is left alone unless the cluster file says otherwise; labs and staging are not', () => {
  const applies = (change: Parameters<typeof context>[0]) => revocation.notApplicable(context(change));
  const { convergence: _, ...undeclared } = baseCluster;
  expect(revocation.notApplicable({ ...context(), cluster: undeclared })).toMatch(/labs and staging only/);
  expect(applies({ convergence: { withinSeconds: 5, inProduction: false } })).toMatch(/production/);
  expect(applies({ environment: 'Production', convergence: { withinSeconds: 5, inProduction: false } })).toMatch(/Production/);
  expect(applies({ environment: 'eu-prod', convergence: { withinSeconds: 5, inProduction: false } })).toMatch(/inProduction: true/);
  expect(revocation.notApplicable({ ...context(), cluster: { ...undeclared, environment: 'staging' } })).toBeUndefined();
  expect(applies({})).toBeUndefined();
});

test('without an account that writes, or a dedicated test user, it has no subject', () => {
  const { mysql: _, ...without } = context().cluster;
  expect(revocation.notApplicable({ ...context(), cluster: without })).toMatch(/writeUrl/);
  expect(revocation.notApplicable(context({ identities: [{ ...alice, harness: false }] }))).toMatch(
    /no dedicated test user; add .*harness: true/,
  );
});

test('a node that was not waited for, since the run was interrupted, is not accused', () => {
  const judgedAfter = (lastMs: number) =>
    rerun({ checks: [revocation], edits: missing('aisbf-3', 'switched-off', KNOWN, lastMs) }).results.get(`revocation/${N}`);
  expect(judgedAfter(4_999)).toMatchObject({ status: 'not-evaluated', code: 'withheld', data: { because: 'interrupted' } });
  expect(judgedAfter(5_000)).toMatchObject({ status: 'fail', code: 'change-not-seen' });
});
