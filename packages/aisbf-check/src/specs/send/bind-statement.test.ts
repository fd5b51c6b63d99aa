import { expect, it } from 'vitest';
import { bindStatement, statementForKey } from './bind-statement.js';

it('fills a variable into a quoted name, which cannot be a parameter', () => {
  expect(bindStatement('SELECT 1 FROM `{{table}}`', { table: 'a`b' })).toEqual({ sql: 'SELECT 1 FROM `a``b`', params: [] });
});

it('derives the key of a statement from its values, as stored records did', () => {
  expect(statementForKey("SELECT 'plain', 'why?', 'id-{{id}}', {{id}}", { id: 7 })).toEqual({
    sql: "SELECT 'plain', ?, ?, ?",
    params: ['why?', 'id-7', 7],
  });
});
