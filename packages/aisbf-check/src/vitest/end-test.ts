import type { TestContext } from 'vitest';
import type { TestOutcome } from './test-outcome.js';

/** Creates the error of a failed test. Its only stack frame is the failed line of the user's YAML file, because our own stack would not help. */
export function errorOf({ state, message, position, codeFrame, diff }: TestOutcome): Error {
  const error = new Error(message);
  // Allure shows an AssertionError as failed, and any other error as broken.
  error.name = state === 'failed' ? 'AssertionError' : 'Error';
  // Vitest would read a line of the message that begins with "at" as a stack frame.
  const heading = `${error.name}: ${message.replace(/\n\s*(?=at )/g, ' ')}`;
  // Without any frame, Vitest parses the message as a Firefox stack trace, and takes a text such as `user@host:80:1` for a frame.
  const frame = position === undefined ? 'aisbf-check (native)' : `${position.file}:${position.line}:${position.column}`;
  error.stack = `${heading}\n    at ${frame}`;
  if (codeFrame !== undefined) Object.assign(error, { codeFrame });
  if (diff === undefined) return error;
  return Object.assign(error, { showDiff: true, expected: JSON.parse(diff.expected), actual: JSON.parse(diff.actual) });
}

/** Makes Vitest show the time that the cluster took. Vitest later assigns its own measurement, so the property is redefined to ignore assignments. */
function showDuration({ task }: TestContext, durationMs: number): void {
  if (task.result === undefined) return;
  Object.defineProperty(task.result, 'duration', { get: () => durationMs, set: () => undefined, enumerable: true, configurable: true });
}

/** Passes, skips or fails the running Vitest test according to the outcome. */
export function endTest(outcome: TestOutcome, context: TestContext): void {
  if (outcome.durationMs !== undefined) showDuration(context, outcome.durationMs);
  if (outcome.state === 'skipped') context.skip(outcome.message);
  if (outcome.state !== 'passed') throw errorOf(outcome);
  // The run has asserted already. Vitest's `expect.requireAssertions` must know that, and Allure would show a call of `expect` as a step.
  context.expect.setState({ assertionCalls: 1 });
}
