import { expect, test } from 'vitest';
import type { JudgedCase } from '../../judge/run-view.js';
import { caseId } from '../../model/case-id.js';
import type { TestResult } from '../../model/test-result.js';
import { replayedCase } from './replayed-case.js';
import { replayText } from './run.js';

const testCase = { check: 'shared-cache', node: 'n3', part: 'write' };
const judged = (result: Pick<TestResult, 'status' | 'code' | 'reason'>): JudgedCase => ({
  id: caseId(testCase),
  test: testCase,
  factors: {},
  result: { evidence: [], data: {}, ...result },
});
const before = judged({ status: 'fail', code: 'refused', reason: 'it was refused' });

test('classifies every outcome of a replayed test case', () => {
  const cases = [
    judged({ status: 'pass', code: 'ok', reason: 'fine' }),
    judged({ status: 'fail', code: 'refused', reason: 'refused again' }),
    judged({ status: 'fail', code: 'no-answer', reason: 'no response' }),
    judged({ status: 'not-evaluated', code: 'need-missing', reason: 'spends is not allowed' }),
    undefined,
  ].map((now) => replayedCase(before, now));
  expect(cases.map(({ outcome }) => outcome)).toEqual(['fixed', 'still-fails', 'different', 'cannot-replay', 'cannot-replay']);
  expect(replayText({ cases, findings: [], newErrors: [] }).split('\n')).toEqual([
    'FIXED          shared-cache > on n3 (write)',
    'STILL FAILS    shared-cache > on n3 (write)  refused again',
    'DIFFERENT      shared-cache > on n3 (write)  no response (before: it was refused)',
    'CANNOT REPLAY  shared-cache > on n3 (write)  spends is not allowed',
    'CANNOT REPLAY  shared-cache > on n3 (write)  this test no longer exists: compare the cluster file with the recorded one',
    '',
    '1 of 5 failed tests fixed',
    '',
  ]);
});
