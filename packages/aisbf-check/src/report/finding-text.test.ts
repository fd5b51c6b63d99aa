import { expect, test } from 'vitest';
import { aFinding } from '../../testing/report/a-view.js';
import type { Difference } from '../differences/difference.js';
import { renderFinding, reproduceRunCommand } from './finding-text.js';
import { styleOf } from './style.js';

const quote = 'responses: 2 x HTTP 500 "The key is not valid."';
const finding = aFinding({ evidence: { inside: { failed: 2, of: 2 }, outside: { failed: 0, of: 1 }, facts: [quote], quote } });

const differenceWith = (error: string): Difference => ({
  finding: null,
  request: { method: 'GET', path: '/api/models' },
  similarRequests: 0,
  responses: [{ status: 500, error, isExpected: false, targets: [{ name: 'n2', count: 2, of: 2 }] }],
});

test.each(['The key is not valid.', 'Another error.'])('a finding shows its error once beside a comparison that has "%s"', (error) => {
  const text = renderFinding(finding, { style: styleOf(false), width: 200, differences: [differenceWith(error)] });
  expect(text.match(/The key is not valid/g)).toHaveLength(1);
});

test.each([
  ["a team's files", { labConfig: ['aisbf', 'n2=old'] }, ' --config aisbf --config n2=old'],
  ["a team's files and an injected fault", { labConfig: ['aisbf'], labFaults: ['node-down:n2'] }, ''],
  ['only an injected fault', { labFaults: ['node-down:n2'] }, ''],
])('the command that reproduces a run in a lab with %s', (_case, lab, options) => {
  expect(reproduceRunCommand({ record: 'bug.ndjson', ...lab })).toBe(`aisbf-check reproduce bug.ndjson${options}`);
});
