import { expect, test } from 'vitest';
import { endTest, errorOf } from './end-test.js';

test('a failure points at the line of its spec, and carries the diff', () => {
  const position = { file: '/specs/a.yaml', line: 3, column: 7 };
  const error = errorOf({
    state: 'failed',
    message: 'wrong\n at noon',
    position,
    codeFrame: '3| a',
    diff: { expected: '[1]', actual: '[2]' },
  });
  expect(error.stack).toBe('AssertionError: wrong at noon\n    at /specs/a.yaml:3:7');
  expect(error).toMatchObject({ codeFrame: '3| a', showDiff: true, expected: [1], actual: [2] });
});

test('a test without a result throws a plain error, which Allure shows as broken', (context) => {
  const outcome = { state: 'broken', message: 'no result' } as const;
  expect(errorOf(outcome).stack).toBe('Error: no result\n    at aisbf-check (native)');
  expect(() => endTest(outcome, context)).toThrow('no result');
});

test("a pass counts as an assertion, and shows the cluster's time", (context) => {
  endTest({ state: 'passed', message: '', durationMs: 7 }, context);
  expect(context.expect.getState().assertionCalls).toBe(1);
  expect({ ...context.task.result }.duration).toBe(7);
});
