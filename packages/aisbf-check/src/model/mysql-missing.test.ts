import { expect, test } from 'vitest';
import { isMissingTableOrColumnError } from './mysql-missing.js';

test.each([
  ["Unknown column 'tier_id' in 'SELECT'", true],
  ["Table 'aisbf.users' doesn't exist", true],
  ["Unbekanntes Tabellenfeld 'tier_id' in SELECT (ER_BAD_FIELD_ERROR)", true],
  ['WSREP has not yet prepared node for application use (ER_UNKNOWN_COM_ERROR)', false],
  ['Max connect timeout reached while reaching hostgroup 10 after 10000ms', false],
  ["Unknown command 'x'", false],
])('%s', (message, missing) => {
  expect(isMissingTableOrColumnError(message)).toBe(missing);
});
