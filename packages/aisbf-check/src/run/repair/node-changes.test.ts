import { expect, test } from 'vitest';
import type { DeclaredNode } from './components.js';
import { NodeChanges } from './node-changes.js';

const node = (id: string, address: string): DeclaredNode => ({ id, address });
const name = (id: string, addresses: string[], count?: number): DeclaredNode[] => [
  ...addresses.map((address, index) => ({ id: `${id}-${index + 1}`, address, dns: id })),
  { id, address: `${id}.svc`, count },
];

test.for([
  ['it has another number', name('pod', ['b', 'c']), ['pod-1'], false, false],
  ['two pods are new', name('pod', ['a', 'c', 'd']), ['pod-2', 'pod-3'], false, false],
  ['it left, and the count is still met', name('pod', ['a'], 1), ['pod-1'], false, true],
  ['it left, and the count was deleted', name('pod', ['a']), ['pod-1'], false, true],
  ['it left, and a node outside the name is new', [...name('pod', ['a']), node('web', 'c')], ['pod-1'], false, true],
  ['it is declared by its address', [node('web', 'b')], ['web'], false, false],
  ['another name took over', name('green', ['c', 'd']), ['green-1', 'green-2'], true, false],
] as const)('the second pod: %s', ([, later, successors, isGone, mayBeUnready]) => {
  const nodes = new NodeChanges(name('pod', ['a', 'b'], 1), later);
  expect([nodes.successors('pod-2').map(({ id }) => id), nodes.isGone('pod-2'), nodes.mayBeUnready('pod-2')]).toEqual([
    successors,
    isGone,
    mayBeUnready,
  ]);
});

test('the id decides between nodes with one address, and between new nodes', () => {
  const twins = [node('one', 'a'), node('two', 'a')];
  const nodes = new NodeChanges([...twins, node('web', 'b')], [...twins, node('new', 'c'), node('web', 'd')]);
  expect(['two', 'web'].flatMap((id) => nodes.successors(id))).toEqual([node('two', 'a'), node('web', 'd')]);
});

test('an upstream that was never declared is not gone', () => {
  const nodes = new NodeChanges([node('web', 'a')], [node('web', 'a')]);
  expect([nodes.isGone('stranger'), nodes.mayBeUnready('stranger')]).toEqual([false, false]);
});
