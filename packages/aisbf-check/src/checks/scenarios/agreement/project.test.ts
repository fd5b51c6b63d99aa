import { compile, search } from '@jmespath-community/jmespath';
import { expect, test } from 'vitest';
import { project } from './value.js';

test.each([{ ids: ['b', 'a', 'B', 'é', 'a'] }, { ids: ['\u{1f600}', '\uffee', 'a'] }, { ids: [3, 20, 1] }, { ids: [] }])(
  'sorts %j as JMESPath does',
  (json) => {
    expect(project(compile('sort(ids)'), json)).toEqual(search(json, 'sort(ids)'));
    expect(project(compile('length(ids)'), json)).toBe(json.ids.length);
  },
);

test('what cannot be sorted is refused in the words of the library', () => {
  expect(() => project(compile('sort(ids)'), { ids: 'none' })).toThrow('sort');
});
