import { expect, test } from 'vitest';
import { aFinding } from '../../testing/report/a-view.js';
import type { Difference } from '../differences/difference.js';
import { renderFinding } from './finding-text.js';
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
