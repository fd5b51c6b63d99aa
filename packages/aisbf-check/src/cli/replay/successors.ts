import type { Cluster } from '../../cluster-file/cluster.js';
import type { TestCase } from '../../model/test-case.js';
import { componentsOf } from '../../run/repair/components.js';
import { NodeChanges } from '../../run/repair/node-changes.js';

export const nodeChangesBetween = (recorded: Cluster, current: Cluster): NodeChanges =>
  new NodeChanges(componentsOf(recorded).nodes, componentsOf(current).nodes);

/** Returns the test cases that repeat a recorded one. There are none if its node was only deleted from the cluster file. */
export const successorsOf = (test: TestCase, nodes: NodeChanges): readonly TestCase[] =>
  test.node === undefined ? [test] : nodes.successors(test.node).map(({ id }) => ({ ...test, node: id }));
