import type { Cluster } from '../../cluster-file/cluster.js';
import type { JudgedCase } from '../../judge/run-view.js';
import { type CaseId, caseId } from '../../model/case-id.js';

/**
 * Returns the test cases that repeat a recorded one. A node of a DNS name is found again by its address. If that is gone, any new node may
 * have its fault, so all of them are tested. If none is new, all nodes of the name are.
 */
export function successorsOf({ id, cell }: JudgedCase, recorded: Cluster, current: Cluster): readonly CaseId[] {
  const node = recorded.nodes.find((candidate) => candidate.id === cell.node);
  if (node?.dns === undefined || current.dns?.some((name) => name.id === node.dns) !== true) return [id];
  const ofName = current.nodes.filter(({ dns }) => dns === node.dns);
  const same = ofName.filter(({ url }) => url === node.url);
  const added = ofName.filter(({ url }) => !recorded.nodes.some((earlier) => earlier.url === url));
  const successors = [same, added].find(({ length }) => length > 0) ?? ofName;
  return successors.map((successor) => caseId({ ...cell, node: successor.id }));
}
