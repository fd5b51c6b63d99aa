import { describe, expect, test } from 'vitest';
import { diagnosed } from '../../../packages/aisbf-check/testing/stored/diagnosed.js';
import { stored } from '../../../packages/aisbf-check/testing/stored/records.js';
import {
  findingsOf,
  nodesOf,
  renamed,
  summaryOf,
  suspectsIn,
  withFaultOnBoth,
  withOtherNodes,
  withoutPassingChats,
} from './changed-views.js';

const sample = [
  'node-on-sqlite@aisbf-2',
  'node-flaps@aisbf-3',
  'node-memory-cache@aisbf-2',
  'token-scope-mcp@alice',
  'provider-down@gamma',
  'balancer-slow',
  'mysql-read-only',
  'redis-evicts',
];

describe('stored records', () => {
  test.each(sample)('renaming and reordering the nodes of %s changes only names', (name) => {
    const { view, findings } = diagnosed(stored(name));
    const names = new Map(nodesOf(view).map((node, index) => [node, `host${900 - index}`]));
    expect(summaryOf(findingsOf(withOtherNodes(view, names)))).toEqual(summaryOf(renamed(findings, names)));
  });

  test.each(sample)('withholding passing chats of %s confines no failure further', (name) => {
    const { view, findings } = diagnosed(stored(name));
    const confining = ['node', 'identity', 'route'];
    const before = suspectsIn(findings, ...confining);
    const node = nodesOf(view).find((id) => !before.includes(id)) ?? '';
    expect(before).toEqual(expect.arrayContaining([...suspectsIn(findingsOf(withoutPassingChats(view, node)), ...confining)]));
  });
});

// Results that come from a vote among the nodes, or that the balancer's responses would contradict, cannot be copied to another node.
test.each([
  'node-on-sqlite@aisbf-2',
  'node-flaps@aisbf-3',
  'node-memory-cache@aisbf-2',
  'node-slow@aisbf-1',
  'node-responds-late@aisbf-3',
  'node-of-staging@aisbf-2',
])('%s on two of three nodes is one finding that names those two', (name) => {
  const { view, findings } = diagnosed(stored(name));
  const [faulty = ''] = suspectsIn(findings, 'node');
  const twin = nodesOf(view).find((node) => node !== faulty) ?? '';
  const doubled = findingsOf(withFaultOnBoth(view, faulty, twin));
  expect(doubled.map((finding) => suspectsIn([finding], 'node'))).toEqual([[faulty, twin].toSorted()]);
});
