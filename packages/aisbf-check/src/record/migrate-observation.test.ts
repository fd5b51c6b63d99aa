import { expect, test } from 'vitest';
import { observe } from '../engine/judging.js';
import { selectedColumnsOf } from '../engine/missing-stored-columns.js';
import { bracketRequest } from '../engine/probes/bracket.js';
import { sqlRequest } from '../engine/probes/sql.js';
import type { Observation, Row } from '../model/observation.js';
import type { ProbeRequest } from '../model/probe-request.js';
import type { EarlierProbe } from './earlier-probes.js';
import { migrateObservation } from './migrate-observation.js';

const seen = (question: ProbeRequest, rows: readonly Row[]): Observation => ({
  question,
  outcome: { kind: 'answered', answer: { kind: 'sql', rows } },
  attempt: 1,
  round: 1,
  at: '2026-01-01T00:00:00.000Z',
  atMs: 0,
  durationMs: 1,
});

const BEFORE = sqlRequest({ title: 'users', sql: 'SELECT name FROM users', nth: 'again' });
const asks = { sql: BEFORE.sql, params: BEFORE.params };

/** Returns what a test case receives for this probe from a record with one result. */
function lookUp(request: ProbeRequest, recorded: Observation): Observation | undefined {
  const work = observe(request);
  work.next();
  const step = work.next({ get: (key) => (key === recorded.question.key ? recorded : undefined), all: () => [recorded] });
  return step.done === true ? step.value : undefined;
}

test('a reworded statement finds the result of the old one', () => {
  const today = sqlRequest({ title: 'users', sql: 'SELECT name FROM users WHERE id > ?', params: [0], asks, nth: 'again' });
  expect(lookUp(today, seen(BEFORE, [{ name: 'alice' }]))?.outcome).toMatchObject({ answer: { rows: [{ name: 'alice' }] } });
});

test('a column that the old statement did not read counts as not requested, unless there are no rows', () => {
  const today = sqlRequest({ title: 'users', sql: 'SELECT u.name, MAX(u.id, 1) AS id FROM users u', asks, nth: 'again' });
  expect(lookUp(today, seen(BEFORE, [{ name: 'alice' }]))?.outcome).toEqual({
    kind: 'withheld',
    because: 'not-asked',
    detail: 'the record is from a version that did not read id',
  });
  expect(lookUp(today, seen(BEFORE, []))?.outcome).toMatchObject({ answer: { rows: [] } });
});

test.each([
  ["SELECT JSON_UNQUOTE(JSON_EXTRACT(p.config, '$.a,b')) AS endpoint, p.id FROM user_providers p", ['endpoint', 'id']],
  ['SELECT DISTINCT table_schema AS s FROM information_schema.tables', ['s']],
  ['SELECT CAST(ROUND(UNIX_TIMESTAMP(NOW(3)) * 1000) AS CHAR) AS ms', ['ms']],
  ["SHOW GLOBAL STATUS WHERE variable_name IN ('Threads_connected')", []],
])('the columns of %s', (sql, columns) => {
  expect(selectedColumnsOf(sql)).toEqual(columns);
});

test('a probe with several steps is found although the title of one step has changed', () => {
  const series = (title: string) =>
    bracketRequest({ title: 'series', effect: 'read', setup: [sqlRequest({ title, sql: 'SELECT 1' })], stimuli: [] });
  const earlier: EarlierProbe = { keyOf: ({ key }) => (key.startsWith('SQL old ') ? key.replace('old', 'new') : undefined) };
  expect(series('old').key).not.toBe(series('new').key);
  expect(migrateObservation(seen(series('old'), []), [earlier]).question).toEqual(series('new'));
});
