import { expect, test } from 'vitest';
import { parseBehaviour } from './behaviour.js';

test.each([
  [{ kind: 'truncated' }, 'there is no kind truncated. Did you mean truncated-stream?'],
  ['slw', 'there is no kind slw. Did you mean slow?'],
  ['hang', 'Please pass an object of the form { kind }.'],
  [{ status: 500 }, 'it has no kind. Please use { kind } with one of answer,'],
  [undefined, 'it has no kind.'],
  [{ kind: 'slow' }, 'Failed to set the behaviour slow: ms: '],
  [{ kind: 'status', status: 429, retry_after: 1 }, '"retry_after". Please pass an object of the form { kind, status, retryAfter }.'],
])('the behaviour %j is refused', (behaviour, message) => {
  expect(() => parseBehaviour(behaviour)).toThrow(message);
});
