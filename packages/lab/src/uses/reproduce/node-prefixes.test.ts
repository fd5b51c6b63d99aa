import { allChecks, assessOnItsDay } from 'aisbf-check';
import { expect, test } from 'vitest';
import { stored } from '../../../../aisbf-check/testing/stored/records.js';
import { labShapeFromRun } from '../../team-files/run-record/recorded-shape.js';
import { withPrefixGroups } from './node-prefixes.js';

const { view } = assessOnItsDay(stored('default-response-prefix'), allChecks);
const { nodes } = labShapeFromRun(view).spec;

test.each([
  ['a b c', [1, 2, 3]],
  ['a b a', [1, 2, 1]],
  ['a a a', [undefined, undefined, undefined]],
])('nodes with the wrong prefixes %s get the groups %j', (prefixes, groups) => {
  const cells = view.cells.map((one) => {
    const foundUnder = prefixes.split(' ')[nodes.findIndex(({ id }) => id === one.cell.node)] ?? '';
    return { ...one, verdict: { ...one.verdict, data: { foundUnder } } };
  });
  expect(withPrefixGroups({ ...view, cells }, nodes).map(({ prefixGroup }) => prefixGroup)).toEqual(groups);
});
