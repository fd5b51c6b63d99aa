import { posix, win32 } from 'node:path';
import { expect, test } from 'vitest';
import { displayPath, withForwardSlashes } from './paths.js';
import { shellQuote } from './shell-quote.js';

test('a plain path of Windows needs no quotes', () => {
  expect(shellQuote(withForwardSlashes('.\\clusters\\prod.yaml', win32.sep))).toBe('./clusters/prod.yaml');
  expect(shellQuote(withForwardSlashes('C:\\tests\\reports\\run.ndjson', win32.sep))).toBe('C:/tests/reports/run.ndjson');
});

test('on other systems, a backslash is part of the name', () => {
  expect(withForwardSlashes('specs/a\\b.yaml', posix.sep)).toBe('specs/a\\b.yaml');
  expect(displayPath('/tests/specs/a\\b.yaml', '/tests')).toBe('specs/a\\b.yaml');
});
