import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { codesOf } from './error-codes.js';
import { outcomeOfStoreError } from './stores/store-outcome.js';

/** Jest runs a test in a realm of its own, so the errors of Node.js are as foreign there as these are here. */
const foreign = (source: string, fields: object = {}): unknown => Object.assign(runInNewContext(source), fields);

const refused = foreign('new Error("connect failed")', { code: 'ECONNREFUSED' });

test.for<[string, unknown]>([
  ['an error', refused],
  ['a cause', new Error('fetch failed', { cause: refused })],
  ['a part of an AggregateError', foreign('new AggregateError([])', { errors: [refused] })],
  ['the cause of a DOMException', Object.assign(new DOMException('aborted'), { cause: refused })],
])('the code of %s is read across realms', ([, thrown]) => {
  expect(codesOf(thrown)).toEqual(['ECONNREFUSED']);
});

test.for<unknown>([{ code: 'ECONNREFUSED', message: 'no error' }, 'ECONNREFUSED', null])('%j is no error, and has no code', (thrown) => {
  expect(codesOf(thrown)).toEqual([]);
});

test('an error of a store is classified across realms', () => {
  expect(outcomeOfStoreError(refused, 'mysql.url')).toMatchObject({ class: 'store-refused' });
  const denied = foreign('new Error("Access denied")', { errno: 1045, sqlState: '28000' });
  expect(outcomeOfStoreError(denied, 'mysql.url')).toMatchObject({ errorNumber: 1045, sqlState: '28000' });
});
