import { readFileSync } from 'node:fs';
import { attempt } from 'es-toolkit';
import { expect, test } from 'vitest';
import { behaviourSchema, parseBehaviour } from './behaviour.js';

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

test("the fake node's page shows every behaviour", () => {
  const page = readFileSync(new URL('../../README.md', import.meta.url), 'utf8');
  const shown = [...page.matchAll(/^\| `\{ kind: '([\w-]+)'/gm)].map(([, kind]) => kind);
  expect(shown.toSorted()).toEqual(behaviourSchema.options.map(({ shape }) => shape.kind.value).toSorted());
});

test.each([{ kind: 'hangs' }, { kind: 'slow', millis: 1 }])('the error for %j has no cause that repeats it', (behaviour) => {
  const [error] = attempt(() => parseBehaviour(behaviour));
  expect(String(error)).toContain('Failed to set the behaviour');
  expect(error).not.toHaveProperty('cause');
});
