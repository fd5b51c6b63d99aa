import { runInNewContext } from 'node:vm';
import { expect, it } from 'vitest';
import { toStartError } from './errors.js';

it('the error of a failed start states each cause once', () => {
  const timeout = new Error('it was not ready in time', { cause: new Error('connect ECONNREFUSED') });
  const error = toStartError(new Error(`Failed to start mysql: ${timeout.message}.`, { cause: timeout }));
  expect(error).toMatchObject({ exitCode: 70, message: 'Failed to start mysql: it was not ready in time.\nCause: connect ECONNREFUSED' });
});

it('a cause from another realm is stated too, as Jest needs it', () => {
  const cause: unknown = runInNewContext('new Error("spawn ENOENT")');
  expect(toStartError(new Error('Failed to start redis.', { cause })).message).toBe('Failed to start redis.\nCause: spawn ENOENT');
});
