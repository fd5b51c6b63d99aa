import { expect, it } from 'vitest';
import { diagnosed } from '../../../testing/stored/diagnosed.js';
import { failing } from '../../../testing/stored/given-results.js';
import { healthy } from '../../../testing/stored/records.js';
import { withResults } from '../../../testing/stored/with-results.js';
import { failed } from '../../judge/result-queries.js';
import { readPhrase } from './phrase.js';
import { filled } from './template.js';

const data = { setting: 'mysql.url', ms: 1500, limit: 2000, tie: false, rows: [2, 2], missing: { users: ['id', 'role'] } };
const view = withResults(diagnosed(healthy()).view, [failing({ check: 'revocation', node: 'aisbf-1' }, 'refused', data)]);
const cases = view.cells.filter(failed);

it.each([
  ['refused', 'garbage'],
  ['garbage|refused check=revocation', 'refused check=revoc'],
  ['setting=mysql.*', 'setting=mysql_url'],
  ['setting~sql', 'setting!~sql'],
  ['node=* identity!=*', 'identity=*'],
  ['tie=false absent!=true', 'absent=false'],
  ['ms>1000 limit>ms', 'ms>limit'],
  ['missing.users=* absent/ms=1500', 'missing.tokens=*'],
  ['is:passed|passing-elsewhere not:user', 'not:user|failed'],
])('"%s" selects a test case that "%s" does not', (...phrases) => {
  expect(phrases.map((phrase) => cases.some((testCase) => readPhrase(phrase).test(testCase, view)))).toEqual([true, false]);
});

it.each(['is:faild', 'in:nowhere refused', 'has:failed'])('"%s" is rejected with the known names', (phrase) => {
  expect(() => readPhrase(phrase)).toThrow(/is unknown\. Please use one of \w/);
});

it.each([
  ['{rows}; {rows|all}; {rows|count row}; {rows|number reply}', '2; 2, 2; 1 row; 2 replies'],
  ['{ms|seconds} {limit|seconds 1}', '1.5 2.0'],
  ['{missing}; {missing|first}', 'users (id, role); users'],
  ['{ms} and {absent}', undefined],
])('the template "%s" gives %s', (template, text) => {
  expect(filled(template, view, cases)).toBe(text);
});
