import { expect, test } from 'vitest';
import { alice, context } from '../../../../testing/checks/context.js';
import { answered, unanswered } from '../../../../testing/checks/outcomes.js';
import { type Edit, http, instead, sql, type Where } from '../../../../testing/stored/edits.js';
import { healthy } from '../../../../testing/stored/records.js';
import { goesRed, type Red } from '../../../../testing/stored/reds.js';
import { type Rerun, type RerunOptions, rerun } from '../../../../testing/stored/rerun.js';
import { keepingRows, returning } from '../../../../testing/stored/store-responses.js';
import type { Cluster } from '../../../cluster-file/cluster.js';
import type { Outcome } from '../../../model/observation.js';
import { sharedDatabase } from './check.js';

const THIRD = 'aisbf-3/-/-/-/-';
const FIRST = 'aisbf-1/-/-/-/-';
// A record of a fault has random node names.
const NODE_ON_COPY = 'xilokimu/-/-/-/-';
const NODE_BESIDE_COPY = 'lokiguha/-/-/-/-';
const NODE_ON_SQLITE = 'guwebalo/-/-/-/-';
const NODE_FALLEN_BACK = 'lokiguha/-/-/-/-';
const NODE_WITHOUT_AUTH = 'xilokimu/-/-/-/-';
const NODE_WITHOUT_MYSQL = 'lodibadi/-/-/-/-';
const SCHEMA = '-/-/-/-/schema';
const VISIBLE = '-/-/-/-/visible';
const readOnly = { allow: [] } satisfies Partial<Cluster>;
const spendsOnly = { allow: ['spends'] } satisfies Partial<Cluster>;

const SCHEMAS = sql(/information_schema\.tables/);
const isCanary: Where = ({ kind, effect }) => kind === 'bracket' && effect === 'mutates';

/** Sets how many usage rows a chat through each node adds. */
const usageRising = (rowsOf: (node: string | undefined) => number): Edit =>
  instead(
    ({ kind, effect }) => kind === 'bracket' && effect === 'spends',
    ({ question }) => {
      const after = [{ outcome: returning([{ n: rowsOf(question.factors.node) }]), satisfied: true, waitedMs: 1 }];
      return { kind: 'answered', answer: { kind: 'bracket', before: [returning([{ n: 0 }])], stimuli: [], after, problems: [] } };
    },
  );

goesRed(sharedDatabase, [
  {
    fault: "the nodes' account sees a second schema",
    test: VISIBLE,
    code: 'schema-visible-twice',
    data: { schemas: ['aisbf_prod', 'aisbf_staging'] },
    stillGreen: [THIRD, SCHEMA],
    edits: [instead(SCHEMAS, returning([{ s: 'aisbf_staging' }, { s: 'aisbf_prod' }]))],
  },
  {
    fault: "the nodes' account sees no schema",
    test: VISIBLE,
    status: 'unknown',
    code: 'inconclusive',
    data: { because: 'no-schema' },
    edits: [instead(SCHEMAS, returning([]))],
  },
  {
    fault: 'a node uses a copy of the database',
    record: 'node-on-other-database-server@aisbf-3',
    test: NODE_ON_COPY,
    code: 'row-not-seen',
    data: { rung: 'mutates', knowsDeclaredToken: true },
    stillGreen: [NODE_BESIDE_COPY, SCHEMA],
  },
  {
    fault: 'a node uses SQLite',
    record: 'node-on-sqlite@aisbf-2',
    test: NODE_ON_SQLITE,
    code: 'row-not-seen',
    data: { knowsDeclaredToken: false },
  },
  { fault: 'all nodes use SQLite', record: 'all-nodes-fell-back', test: NODE_FALLEN_BACK, code: 'row-not-seen' },
  {
    fault: 'a node uses SQLite, in a read-only run',
    record: 'node-on-sqlite@aisbf-2',
    test: NODE_ON_SQLITE,
    code: 'token-unknown',
    data: { rung: 'read' },
    cluster: readOnly,
  },
  { fault: 'a healthy node, in a read-only run', test: THIRD, status: 'not-evaluated', code: 'need-missing', cluster: readOnly },
  {
    fault: 'a node uses a copy of the database, with spends allowed',
    test: THIRD,
    code: 'usage-not-written',
    data: { rung: 'spends' },
    cluster: spendsOnly,
    stillGreen: [FIRST],
    edits: [usageRising((node) => (node === 'aisbf-3' ? 0 : 1))],
  },
  {
    fault: 'other clients use the token',
    test: THIRD,
    status: 'unknown',
    code: 'inconclusive',
    data: { because: 'others-used-the-token' },
    cluster: spendsOnly,
    edits: [usageRising(() => 2)],
  },
  {
    fault: 'auth off',
    record: 'node-auth-off@aisbf-3',
    test: NODE_WITHOUT_AUTH,
    status: 'unknown',
    code: 'inconclusive',
    data: { because: 'authentication-off' },
  },
  ...[NODE_WITHOUT_MYSQL, SCHEMA, VISIBLE].map(
    (test): Red => ({ fault: 'MySQL down', record: 'mysql-down', test, status: 'unknown', code: 'store-unreachable' }),
  ),
  {
    fault: 'a column is missing',
    record: 'migration-behind',
    test: SCHEMA,
    code: 'schema-incomplete',
    data: { missing: { provider_manual_disabled: ['user_id'] } },
  },
  {
    fault: 'the account may not read a table, so its columns are not listed',
    test: SCHEMA,
    status: 'unknown',
    code: 'store-access',
    data: { class: 'store-denied' },
    edits: [
      keepingRows(sql(/information_schema\.columns/), ({ t }) => t !== 'users'),
      instead(sql(/LIMIT 0$/), unanswered('store-denied')),
    ],
  },
]);

const run = (options: RerunOptions = {}): Rerun => rerun({ checks: [sharedDatabase], ...options });

test('reports a missing grant of the writing account, even if a usage row would prove the same', () => {
  const denied: Outcome = { kind: 'unanswered', class: 'store-denied', message: 'SELECT command denied', setting: 'mysql.writeUrl' };
  const { results } = run({ edits: [instead(isCanary, denied), usageRising(() => 1)] });
  expect(results.get(`shared-database/${FIRST}`)).toMatchObject({
    status: 'unknown',
    code: 'store-access',
    data: { setting: 'mysql.writeUrl', class: 'store-denied' },
  });
});

test('skips a user that is not in the database and tries the next', () => {
  const absent: Outcome = {
    kind: 'answered',
    answer: { kind: 'bracket', before: [returning([{ n: 0 }])], stimuli: [], after: [], problems: [] },
  };
  const { results, sent } = run({
    cluster: { identities: [{ ...alice, id: 'stranger', username: 'stranger' }, ...healthy().started.cluster.identities] },
    edits: [
      instead(({ key }) => key.includes('a token row of stranger'), absent),
      instead(({ factors }) => factors.identity === 'stranger', returning([{ n: 0 }])),
    ],
  });
  expect(sent.filter(({ kind, effect }) => kind === 'bracket' && effect === 'mutates')).toHaveLength(2);
  expect(results.get(`shared-database/${FIRST}`)).toMatchObject({ status: 'pass', data: { rung: 'mutates' } });
});

test('falls back to the usage row of a chat if no canary row can be inserted', () => {
  const { results } = run({ edits: [instead(isCanary, unanswered('store-error')), usageRising(() => 1)] });
  expect(results.get(`shared-database/${FIRST}`)).toMatchObject({ status: 'pass', data: { rung: 'spends' } });
});

test("tests the visible schemas if the nodes' account is declared, and passes with one schema", () => {
  expect(sharedDatabase.cells(context()).some(({ part }) => part === 'visible')).toBe(false);
  expect(run().results.get(`shared-database/${VISIBLE}`)).toMatchObject({ status: 'pass', data: { schemas: ['aisbf_prod'] } });
});

test.each([
  ['a lab, where `revocation` watches the same series', { environment: 'staging' }, ['added', 'switched-off', 'switched-on', 'deleted']],
  ['production, where tokens only come and go', { convergence: { withinSeconds: 5, inProduction: false } }, ['added']],
] as const)('a node that reads a replica knows a new row later: %s', (_place, cluster, names) => {
  // The canary row is deleted before the replica has it.
  const notYet = instead(
    ({ key, factors }) => factors.node === 'aisbf-3' && key.includes('ephemeral shared-database'),
    answered(403, { error: 'Invalid authentication token' }),
  );
  const watched = [{ node: 'aisbf-3', asked: 9, lastMs: 800, shown: { askedMs: 800, cameMs: 810 } }];
  const later = instead(({ kind }) => kind === 'convergence', {
    kind: 'answered',
    answer: { kind: 'convergence', changes: names.map((name) => ({ name, made: returning([], 1), watched })), problems: [] },
  });
  const { sent, results } = run({ cluster, edits: [notYet, later] });
  expect(results.get(`shared-database/${THIRD}`)).toMatchObject({ status: 'pass', data: { rung: 'mutates', shownMs: 810 } });
  const series = sent.filter((request) => request.kind === 'convergence');
  expect(series.map(({ changes }) => changes.map(({ name }) => name))).toEqual([names]);
});

test('nothing more is sent where every node knows the canary row', () => {
  expect(run().sent.some(({ kind }) => kind === 'convergence')).toBe(false);
});

test.each([
  ['is there', true, 200, { status: 'pass' }],
  ['is missing', false, 200, { status: 'fail', code: 'usage-not-written', data: { rung: 'visit' } }],
  ['cannot be caused', false, 404, { status: 'pass', data: { rung: 'spends' } }],
])("after one usage row, which may be an application's, the marked row %s", (_, satisfied, status, result) => {
  const after = [{ outcome: returning(satisfied ? [{ id: 1 }] : []), satisfied, waitedMs: 1 }];
  const lookup: Outcome = { kind: 'answered', answer: { kind: 'bracket', before: [], stimuli: [], after, problems: [] } };
  const edits = [
    usageRising(() => 1),
    instead(
      http({ path: '/dashboard/api/auth-check' }),
      status === 404 ? answered(404, 'Not found') : answered(200, { authenticated: false }),
    ),
    instead(({ kind, effect }) => kind === 'bracket' && effect === 'read', lookup),
  ];
  expect(run({ cluster: spendsOnly, edits }).results.get(`shared-database/${THIRD}`)).toMatchObject(result);
});
