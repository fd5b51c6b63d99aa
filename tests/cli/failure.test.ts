import { expect, test } from 'vitest';
import { failureOf } from '../../packages/aisbf-check/src/cli/process/failure.js';

test('a missing optional package is reported with the command that installs it', async () => {
  const missing: string = 'package-that-is-nowhere';
  const error: unknown = await import(missing).catch((cause: unknown) => cause);
  expect(failureOf(error, false)).toEqual({
    exitCode: 70,
    text: `Failed to load ${missing}: this command needs it, and it is not installed. Please run npm install --save-dev ${missing}\n`,
  });
});

test('a missing package of this project is reported with the command that builds it from a clone', () => {
  const error = Object.assign(new Error("Cannot find package 'aisbf-check-lab' imported from checks.mjs"), {
    code: 'ERR_MODULE_NOT_FOUND',
  });
  expect(failureOf(error, false).text).toMatch(/Please run npm run pack in a clone of aisbf-check/);
});
