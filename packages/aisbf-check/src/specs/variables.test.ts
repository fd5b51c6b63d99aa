import { expect, test } from 'vitest';
import { bindStatement } from './send/bind-statement.js';
import { fillExpression, fillJson, fillMatcher, fillPath } from './variables.js';

test.each([
  ['SELECT 1 FROM t WHERE id = {{id}}', 'SELECT 1 FROM t WHERE id = ?', [7]],
  ["SELECT 1 FROM t WHERE name = 'it''s {{name}}'", 'SELECT 1 FROM t WHERE name = ?', ["it's x' OR '1"]],
  ["SELECT 'why?', 'plain', {{ name }}", "SELECT 'why?', 'plain', ?", ["x' OR '1"]],
  [String.raw`SELECT 1 FROM t WHERE name LIKE 'a\_{{id}}%'`, 'SELECT 1 FROM t WHERE name LIKE ?', [String.raw`a\_7%`]],
])('%s gets its values as parameters', (statement, sql, params) => {
  expect(bindStatement(statement, { id: 7, name: "x' OR '1" })).toEqual({ sql, params });
});

test('a value cannot leave its segment of a path', () => {
  expect(fillPath('/ü/{{a}}/{{b}}', { a: '..', b: 'x/y?z' })).toBe('/%C3%BC/%2E%2E/x%2Fy%3Fz');
});

test('a value cannot leave its quotes in a JMESPath expression', () => {
  const variables = { name: `a'b"c`, index: 2 };
  expect(fillExpression(`x[{{index}}].{{name}}."{{name}}"[?y=='{{name}}']`, variables)).toBe(
    String.raw`x[2]."a'b\"c"."a'b\"c"[?y=='a\'b"c']`,
  );
});

test('a value that looks like a variable is not filled in again', () => {
  expect(fillJson({ text: 'of {{a}}', whole: '{{a}}' }, { a: '{{b}}', b: 1 })).toEqual({ text: 'of {{b}}', whole: '{{b}}' });
});

test('a value right after a closing quote is outside the quotes', () => {
  expect(fillExpression("'x'{{a}}", { a: 'b' })).toBe(`'x'"b"`);
});

test('every condition of a matcher gets its values', () => {
  const matcher = { oneOf: ['{{a}}'], length: { equals: '{{a}}' }, not: { contains: '{{a}}' } };
  expect(fillMatcher(matcher, { a: 1 })).toEqual({ oneOf: [1], length: { equals: 1 }, not: { contains: 1 } });
});
