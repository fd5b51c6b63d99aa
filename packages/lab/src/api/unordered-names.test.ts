import { expect, test } from 'vitest';
import { equalsInAnyOrder, unordered } from './unordered-names.js';

expect.addEqualityTesters([equalsInAnyOrder]);

test('a marked list equals its names in any order, and no other names', () => {
  const findings = [{ specs: unordered(['a', 'b']) }];
  expect(findings).toContainEqual(expect.objectContaining({ specs: ['b', 'a'] }));
  expect(findings).toContainEqual(expect.objectContaining({ specs: ['a', expect.any(String)] }));
  for (const specs of [['a'], ['a', 'c'], ['b', 'a', 'a']]) expect(findings).not.toContainEqual(expect.objectContaining({ specs }));
});

test('the order of any other list matters', () => {
  expect(['a', 'b']).not.toEqual(['b', 'a']);
});
