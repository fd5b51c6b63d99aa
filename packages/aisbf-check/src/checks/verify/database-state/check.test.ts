import { expect, test } from 'vitest';
import { answered } from '../../../../testing/checks/outcomes.js';
import { type Edit, http, instead, patched, sql, taking, type Where } from '../../../../testing/stored/edits.js';
import { healthy, stored } from '../../../../testing/stored/records.js';
import { goesRed } from '../../../../testing/stored/reds.js';
import { type RerunOptions, rerun } from '../../../../testing/stored/rerun.js';
import type { ErrorClass, Outcome, Row } from '../../../model/observation.js';
import { revocation } from '../../audit/revocation/check.js';
import { identities } from '../identities/check.js';
import { nodeHealth } from '../node-health/check.js';
import { routeMatrix } from '../route-matrix/check.js';
import { sharedDatabase } from '../shared-database/check.js';
import { databaseState } from './check.js';

const rows = (given: readonly Row[], times: { tookMs?: number; connectMs?: number } = {}): Outcome => ({
  kind: 'answered',
  answer: { kind: 'sql', rows: given, ...times },
});
const refused = (errorClass: ErrorClass, setting = 'mysql.url'): Outcome => ({
  kind: 'unanswered',
  class: errorClass,
  message: 'its own words',
  setting,
});
const variable = (name: string, value: string | number): Row => ({ Variable_name: name, Value: String(value) });

/** A counter of the server at the beginning of the run and at its end. */
const counting = (name: string, first: number, last: number): Edit =>
  instead(sql(/^SHOW GLOBAL STATUS/), ({ question }) => rows([variable(name, question.key.includes('first reading') ? first : last)]));

const resultOf = (part: string, options: RerunOptions) => rerun(options).results.get(`database-state/-/-/-/-/${part}`);

goesRed(databaseState, [
  {
    fault: 'MySQL refuses one statement at its connection limit',
    test: '-/-/-/-/connections',
    code: 'connection-limit',
    data: { message: 'its own words', setting: 'mysql.url' },
    edits: [instead(sql(/^SELECT t\.id/), refused('store-connection-limit'))],
  },
  {
    fault: 'MySQL refused only other clients during the run',
    test: '-/-/-/-/connections',
    code: 'connection-limit',
    data: { refused: 4 },
    stillGreen: ['-/-/-/-/locks', '-/-/-/-/writable', '-/-/-/-/speed'],
    edits: [counting('Connection_errors_max_connections', 3, 7)],
  },
  {
    fault: 'a table is locked',
    record: 'mysql-table-locked@users',
    test: '-/-/-/-/locks',
    code: 'table-locked',
    data: {
      tables: ['users'],
      blocksReads: true,
      message: 'Lock wait timeout exceeded; try restarting transaction (ER_LOCK_WAIT_TIMEOUT)',
    },
    stillGreen: ['-/-/-/-/connections'],
  },
  { fault: 'MySQL does not respond', record: 'mysql-down', test: '-/-/-/-/locks', status: 'unknown', code: 'store-unreachable' },
  {
    fault: 'MySQL is read-only and no write was attempted',
    test: '-/-/-/-/writable',
    status: 'not-evaluated',
    code: 'withheld',
    cluster: { allow: [] },
    stillGreen: ['-/-/-/-/connections'],
    edits: [instead(sql(/^SHOW GLOBAL VARIABLES/), rows([variable('read_only', 'ON')]))],
  },
]);

test('detects rejected writes in the probes of other checks: a read-only server and locked rows', () => {
  // If the first statement of a probe is rejected, that rejection is the probe's outcome.
  const writes: Where = (request) =>
    (request.kind === 'bracket' || request.kind === 'convergence') && request.setup.some(({ kind }) => kind === 'sql');
  const caseOf = (part: string, errorClass: ErrorClass) =>
    resultOf(part, {
      checks: [databaseState, sharedDatabase, revocation],
      edits: [instead(writes, refused(errorClass, 'mysql.writeUrl'))],
    });
  expect(caseOf('writable', 'store-read-only')).toMatchObject({ status: 'fail', code: 'read-only', data: { setting: 'mysql.writeUrl' } });
  expect(caseOf('locks', 'store-locked')).toMatchObject({
    code: 'table-locked',
    data: { tables: ['user_api_tokens'], blocksReads: false },
  });
});

test.each([
  ['and nodes wait for it', [], { status: 'fail', code: 'slow', data: { stalls: true } }],
  ['and no node waits for it', [taking(http(), 5)], { status: 'pass' }],
])('MySQL stalls repeatedly, %s', (_, edits, result) => {
  const checks = [databaseState, identities, revocation, nodeHealth];
  expect(resultOf('speed', { record: stored('mysql-stalls'), checks, edits })).toMatchObject(result);
});

const SPEED = sql(/^SELECT 1 AS one$/);

test('does not count responses without timings as slow', () => {
  expect(resultOf('speed', { checks: [databaseState], edits: [instead(SPEED, rows([{ one: 1 }]))] })).toMatchObject({
    status: 'pass',
    data: { ms: 0 },
  });
});

test('detects stalls from late requests in a run without an observation period', () => {
  const record = stored('mysql-stalls');
  const cluster = { limits: { ...record.started.cluster.limits, observeMs: 0 } };
  expect(resultOf('speed', { record, cluster, checks: [databaseState, identities, revocation, nodeHealth] })).toMatchObject({
    code: 'slow',
    data: { stalls: true },
  });
});

test("detects a locked table with the read account if the nodes' account is not declared", () => {
  const { url = expect.unreachable() } = healthy().started.cluster.mysql ?? {};
  const edits = [instead(sql(), rows([])), instead(sql(/\b(FROM|JOIN) users\b/), refused('store-locked'))];
  expect(resultOf('locks', { checks: [databaseState], cluster: { mysql: { url } }, edits })).toMatchObject({
    code: 'table-locked',
    data: { tables: ['users'] },
  });
});

test('ignores a single slow connection', () => {
  let logins = 0;
  const firstIsSlow = instead(SPEED, ({ question }) =>
    rows([{ one: 1 }], { tookMs: 2, connectMs: question.kind === 'sql' && question.fresh === true && logins++ > 0 ? 5 : 700 }),
  );
  expect(resultOf('speed', { checks: [databaseState], edits: [firstIsSlow] })?.status).toBe('pass');
  expect(logins).toBe(2);
});

test.each([
  ['nodes wait for it', 800, 'fail'],
  ['nodes do not wait, because only the link from this machine is slow', 5, 'not-applicable'],
])('slow connections, and %s', (_, headersMs, status) => {
  const needsLookUp: Where = (request) =>
    request.kind === 'http' && (request.bearer.kind === 'wrong' || (request.bearer.kind === 'identity' && request.bearer.id !== 'ops'));
  const edits = [instead(SPEED, rows([{ one: 1 }], { tookMs: 2, connectMs: 700 })), patched(needsLookUp, () => ({ headersMs }))];
  expect(resultOf('speed', { checks: [databaseState, identities], edits })?.status).toBe(status);
});

test.each([
  ['Com_kill', 50, ['aisbf-1', 'aisbf-2'], 'connections-killed'],
  ['Max_statement_time_exceeded', 50, ['aisbf-1', 'aisbf-2'], 'statements-aborted'],
  ['Com_kill', 50, [], 'ok'],
  ['Com_kill', 1, ['aisbf-1', 'aisbf-2'], 'ok'],
])('%s rises by %i while %j fail: %s', (name, rise, failing: readonly string[], code) => {
  const fails: Where = (request) =>
    request.kind === 'http' && request.bearer.kind === 'wrong' && failing.includes(request.factors.node ?? '');
  const error = answered(500, 'Internal Server Error', { headers: { 'content-type': 'text/plain' } });
  const edits = [counting(name, 900, 900 + rise), instead(fails, error)];
  expect(resultOf('connections', { checks: [databaseState, identities], edits })?.code).toBe(code);
});

test('MySQL is watched in the window even if the chats outlast observeMs, unless that is 0', () => {
  const pollsWith = (observeMs: number): number => {
    const cluster = { limits: { ...healthy().started.cluster.limits, observeMs } };
    const { sent } = rerun({ checks: [databaseState, identities, routeMatrix], cluster, edits: [taking(http({ chat: true }), 11_000)] });
    return sent.filter((one) => one.kind === 'sql' && one.pauseMs !== undefined).length;
  };
  expect(pollsWith(10_000)).toBeGreaterThanOrEqual(16);
  expect(pollsWith(0)).toBe(0);
});

test('does not probe MySQL for stalls because of one slow node', () => {
  const { sent } = rerun({ record: stored('node-slow-to-connect@aisbf-1'), checks: [databaseState, identities, nodeHealth] });
  expect(sent.filter((one) => one.kind === 'http' && one.pauseMs !== undefined && !one.fresh)).toEqual([]);
});
