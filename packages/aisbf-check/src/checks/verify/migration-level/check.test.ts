import { expect, test } from 'vitest';
import { refusedStatement, unanswered, unknownColumn } from '../../../../testing/checks/outcomes.js';
import { instead, sql } from '../../../../testing/stored/edits.js';
import { goesRed } from '../../../../testing/stored/reds.js';
import { rerun } from '../../../../testing/stored/rerun.js';
import { keepingRows } from '../../../../testing/stored/store-responses.js';
import { migrationLevel } from './check.js';

const COLUMNS = sql(/information_schema\.columns/);
/** The statement that distinguishes a missing column from one that the account may not see. */
const CONTROL = sql(/LIMIT 0$/);
const tierNotShown = keepingRows(COLUMNS, ({ t, c }) => `${t}.${c}` !== 'users.tier_id');

goesRed(migrationLevel, [
  {
    fault: 'a column is missing',
    record: 'migration-behind',
    test: '-/-/-/-/provider_manual_disabled',
    code: 'schema-incomplete',
    data: { table: 'provider_manual_disabled', missing: { provider_manual_disabled: ['user_id'] } },
    stillGreen: ['-/-/-/-/user_api_tokens'],
  },
  {
    fault: 'a table is missing',
    test: '-/-/-/-/user_rotations',
    code: 'schema-incomplete',
    stillGreen: ['-/-/-/-/users'],
    edits: [keepingRows(COLUMNS, ({ t }) => t !== 'user_rotations'), instead(CONTROL, unknownColumn)],
  },
  {
    fault: 'a table that the account may not read',
    test: '-/-/-/-/users',
    status: 'unknown',
    code: 'store-access',
    stillGreen: ['-/-/-/-/user_api_tokens'],
    edits: [tierNotShown, instead(CONTROL, unanswered('store-denied'))],
  },
  {
    fault: 'the server refuses to say whether a column is missing',
    test: '-/-/-/-/users',
    status: 'unknown',
    code: 'query-failed',
    edits: [tierNotShown, instead(CONTROL, refusedStatement)],
  },
  { fault: 'MySQL does not respond', record: 'mysql-down', test: '-/-/-/-/users', status: 'unknown', code: 'store-unreachable' },
]);

test('gives different schemas different fingerprints, and reads the schema once', () => {
  const whole = rerun({ checks: [migrationLevel] });
  const behind = rerun({ checks: [migrationLevel], edits: [tierNotShown, instead(CONTROL, unknownColumn)] });
  expect([whole.sent.length, behind.sent.length]).toEqual([1, 2]);
  const fingerprints = [whole, behind].map(({ results }) => results.get('migration-level/-/-/-/-/users')?.data['fingerprint']);
  for (const fingerprint of fingerprints) expect(fingerprint).toMatch(/^[0-9a-f]{12}$/);
  expect(fingerprints[0]).not.toBe(fingerprints[1]);
});
