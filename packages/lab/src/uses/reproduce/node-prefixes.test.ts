import { allChecks, assessOnItsDay } from 'aisbf-check/runs';
import { expect, test } from 'vitest';
import { stored } from '../../../../aisbf-check/testing/stored/records.js';
import { labShapeFromRun } from '../../team-files/run-record/recorded-shape.js';
import { withPrefixGroups } from './node-prefixes.js';

const { view } = assessOnItsDay(stored('default-response-prefix'), allChecks);
const { nodes } = labShapeFromRun(view).spec;

function nodesWith(prefixes: string) {
  const cases = view.cases.map((one) => {
    const foundUnder = prefixes.split(' ')[nodes.findIndex(({ id }) => id === one.test.node)] ?? '';
    return { ...one, result: { ...one.result, data: { foundUnder } } };
  });
  return withPrefixGroups({ ...view, cases }, nodes);
}

test.each([
  ['aisbf:prod:web1: aisbf:prod:web2: aisbf:prod:web3:', [true, true, true]],
  ['aisbf:prod:old: aisbf:prod:old: aisbf:prod:old:', [true, true, true]],
  ['aisbf:prod:web1: aisbf:web2: web3:', [true, false, false]],
])('the wrong prefixes %s lie below the cache prefix: %j', (prefixes, areBelow) => {
  expect(nodesWith(prefixes).map(({ isBelowCachePrefix }) => isBelowCachePrefix)).toEqual(areBelow);
});

test.each([
  ['a b c', [1, 2, 3]],
  ['a b a', [1, 2, 1]],
  ['a a a', [undefined, undefined, undefined]],
])('nodes with the wrong prefixes %s get the groups %j', (prefixes, groups) => {
  expect(nodesWith(prefixes).map(({ prefixGroup }) => prefixGroup)).toEqual(groups);
});
