import { expect, test } from 'vitest';
import { alice, context } from '../../../testing/checks/context.js';
import { answered, unanswered } from '../../../testing/checks/outcomes.js';
import { type Edit, instead, sql, type Where } from '../../../testing/stored/edits.js';
import { healthy } from '../../../testing/stored/records.js';
import { goesRed, type Red } from '../../../testing/stored/reds.js';
import { type Rerun, type RerunOptions, rerun } from '../../../testing/stored/rerun.js';
import { keepingRows, returning } from '../../../testing/stored/store-responses.js';
import type { Cluster } from '../../cluster-file/cluster.js';
import type { Outcome } from '../../model/observation.js';
import { sharedDatabase } from './check.js';

const N = 'aisbf-3/-/-/-/-';
const FIRST = 'aisbf-1/-/-/-/-';
const SCHEMA = '-/-/-/-/schema';
const VISIBLE = '-/-/-/-/visible';
const readOnly = { allow: [] } satisfies Partial<Cluster>;
const spendsOnly = { allow: ['spends'] } satisfies Partial<Cluster>;

const SCHEMAS = sql(/information_schema\.tables/);
const isCanary: Where = ({ kind, effect }) => kind === 'bracket' && effect === 'mutates';

/** Around a chat through each node the usage rows rise by so many. */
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
    fault: "a second schema before the nodes' eyes",
    cell: VISIBLE,
    code: 'schema-visible-twice',
    data: { schemas: ['aisbf_prod', 'aisbf_staging'] },
    stillGreen: [N, SCHEMA],
    edits: [instead(SCHEMAS, returning([{ s: 'aisbf_staging' }, { s: 'aisbf_prod' }]))],
  },
  {
    fault: "no schema before the nodes' eyes",
    cell: VISIBLE,
    status: 'unknown',
    code: 'inconclusive',
    data: { because: 'no-schema' },
    edits: [instead(SCHEMAS, returning([]))],
  },
  {
    fault: 'on a copy',
    record: 'node-on-other-database-server@aisbf-3',
    cell: 'xilokimu/-/-/-/-',
    code: 'row-not-seen',
    data: { rung: 'mutates', knowsDeclaredToken: true },
    stillGreen: ['lokiguha/-/-/-/-', SCHEMA],
  },
  {
    fault: 'on sqlite',
    record: 'node-on-sqlite@aisbf-2',
    cell: 'guwebalo/-/-/-/-',
    code: 'row-not-seen',
    data: { knowsDeclaredToken: false },
  },
  { fault: 'all on sqlite', record: 'all-nodes-fell-back', cell: 'lokiguha/-/-/-/-', code: 'row-not-seen' },
  {
    fault: 'on sqlite, reading only',
    record: 'node-on-sqlite@aisbf-2',
    cell: 'guwebalo/-/-/-/-',
    code: 'token-unknown',
    data: { rung: 'read' },
    cluster: readOnly,
  },
  { fault: 'in order, reading only', cell: N, status: 'not-evaluated', code: 'need-missing', cluster: readOnly },
  {
    fault: 'on a copy, spending',
    cell: N,
    code: 'usage-not-written',
    data: { rung: 'spends' },
    cluster: spendsOnly,
    stillGreen: [FIRST],
    edits: [usageRising((node) => (node === 'aisbf-3' ? 0 : 1))],
  },
  {
    fault: 'others use the token',
    cell: N,
    status: 'unknown',
    code: 'inconclusive',
    data: { because: 'others-used-the-token' },
    cluster: spendsOnly,
    edits: [usageRising(() => 2)],
  },
  {
    fault: 'auth off',
    record: 'node-auth-off@aisbf-3',
    cell: 'xilokimu/-/-/-/-',
    status: 'unknown',
    code: 'inconclusive',
    data: { because: 'authentication-off' },
  },
  ...['lodibadi/-/-/-/-', SCHEMA, VISIBLE].map(
    (cell): Red => ({ fault: 'MySQL down', record: 'mysql-down', cell, status: 'unknown', code: 'store-unreachable' }),
  ),
  {
    fault: 'column lacking',
    record: 'migration-behind',
    cell: SCHEMA,
    code: 'schema-incomplete',
    data: { missing: { provider_manual_disabled: ['user_id'] } },
  },
  {
    fault: 'a table that the account may not look into, so that its columns are not listed',
    cell: SCHEMA,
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

test('a writing account that lacks a right is told, although a completion would prove the same', () => {
  const denied: Outcome = { kind: 'unanswered', class: 'store-denied', message: 'SELECT command denied', setting: 'mysql.writeUrl' };
  const { results } = run({ edits: [instead(isCanary, denied), usageRising(() => 1)] });
  expect(results.get(`shared-database/${FIRST}`)).toMatchObject({
    status: 'unknown',
    code: 'store-access',
    data: { setting: 'mysql.writeUrl', class: 'store-denied' },
  });
});

test('a user that is not in the database is passed over for the next', () => {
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
  expect(sent.filter(({ kind }) => kind === 'bracket')).toHaveLength(2);
  expect(results.get(`shared-database/${FIRST}`)).toMatchObject({ status: 'pass', data: { rung: 'mutates' } });
});

test('where no row can be put in, the spending rung proves the node instead', () => {
  const { results } = run({ edits: [instead(isCanary, unanswered('store-error')), usageRising(() => 1)] });
  expect(results.get(`shared-database/${FIRST}`)).toMatchObject({ status: 'pass', data: { rung: 'spends' } });
});

test("what the nodes' account sees has a cell where that account is declared, and passes with one schema", () => {
  expect(sharedDatabase.cells(context()).some(({ part }) => part === 'visible')).toBe(false);
  expect(run().results.get(`shared-database/${VISIBLE}`)).toMatchObject({ status: 'pass', data: { schemas: ['aisbf_prod'] } });
});

test.each([
  ['a lab, where `revocation` watches the same series', { environment: 'staging' }, ['added', 'switched-off', 'switched-on', 'deleted']],
  ['production, where tokens only come and go', { convergence: { withinSeconds: 5, inProduction: false } }, ['added']],
] as const)('a node that reads a replica knows a new row later: %s', (_place, cluster, names) => {
  // The canary row comes and goes before the replica has it.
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
  expect(results.get(`shared-database/${N}`)).toMatchObject({ status: 'pass', data: { rung: 'mutates', shownMs: 810 } });
  const series = sent.filter((request) => request.kind === 'convergence');
  expect(series.map(({ changes }) => changes.map(({ name }) => name))).toEqual([names]);
});

test('nothing more is sent where every node knows the canary row', () => {
  expect(run().sent.some(({ kind }) => kind === 'convergence')).toBe(false);
});
