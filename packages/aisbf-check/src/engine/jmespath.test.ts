import { search } from '@jmespath-community/jmespath';
import { expect, test } from 'vitest';
import { applyExpression } from './jmespath.js';

test.each([{ ids: ['b', 'a', 'B', 'é', 'a'] }, { ids: ['\u{1f600}', '\uffee', 'a'] }, { ids: [3, 20, 1] }, { ids: [] }])(
  'sorts %j as JMESPath does',
  (json) => {
    expect(applyExpression('sort(ids)', json)).toEqual({ value: search(json, 'sort(ids)') });
    expect(applyExpression('length(ids)', json)).toEqual({ value: json.ids.length });
  },
);

test('returns the error of the library for a value that cannot be sorted', () => {
  expect(applyExpression('sort(ids)', { ids: 'none' })).toEqual({ error: expect.stringContaining('sort') });
});
