import { expect, test } from 'vitest';
import { Redactor } from '../redact.js';
import { redactDerivedColumns } from './derived-columns.js';

const VALUE = 'tangerine';

const recordedName = (statement: string) =>
  redactDerivedColumns(statement, { kind: 'sql', rows: [{ name: VALUE }] }, new Redactor([])).rows[0]?.['name'];

test.each([
  'SELECT token AS name FROM user_api_tokens',
  'SELECT name FROM users UNION SELECT token FROM user_api_tokens',
  'WITH t (name) AS (SELECT token FROM user_api_tokens) SELECT name FROM t',
  "SELECT name FROM user_providers, JSON_TABLE(config, '$' COLUMNS (name TEXT PATH '$.api_key')) AS t",
])('a column that may hold a secret under another name is redacted: %s', (statement) => {
  expect(recordedName(statement)).toMatch(/^\[redacted:\w+\]$/);
});

test.each(['SELECT name FROM user_api_tokens WHERE token IS NOT NULL', 'SELECT name FROM users UNION SELECT title FROM tiers'])(
  'a column that cannot hold a secret stays: %s',
  (statement) => {
    expect(recordedName(statement)).toBe(VALUE);
  },
);
