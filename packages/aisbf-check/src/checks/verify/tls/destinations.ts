import type { Cluster } from '../../../cluster-file/cluster.js';
import type { CheckContext } from '../../../engine/check.js';
import { probedNodes } from '../../../engine/nodes.js';
import { toNode } from '../../../engine/probes/http.js';
import { memoizePerObject } from '../../../model/once.js';
import type { Destination } from '../../../model/probe-request.js';
import type { TestCase } from '../../../model/test-case.js';

const isHttps = ({ url }: { readonly url: string }): boolean => new URL(url).protocol === 'https:';

export const httpsNodes = memoizePerObject((cluster: Cluster): readonly string[] =>
  probedNodes(cluster)
    .filter(isHttps)
    .map(({ id }) => id),
);

export const httpsDestinations = memoizePerObject(({ cluster }: CheckContext): readonly Destination[] => {
  const { entry, neighbours } = cluster;
  const nodes = httpsNodes(cluster).map(toNode);
  const balancers: Destination[] = entry !== undefined && isHttps(entry) ? [{ kind: 'balancer' }] : [];
  const httpsNeighbours = neighbours.filter(({ probe }) => probe !== undefined && isHttps(probe));
  return [...nodes, ...balancers, ...httpsNeighbours.map(({ name }): Destination => ({ kind: 'neighbour', name }))];
});

export function testCaseFieldsOf(to: Destination): Partial<TestCase> {
  if (to.kind === 'node') return { node: to.id };
  return to.kind === 'balancer' ? { entry: 'balancer' } : { part: to.name };
}

export function tlsDestinationOf({ node, entry, part = '' }: TestCase): Destination {
  if (node !== undefined) return toNode(node);
  return entry === 'balancer' ? { kind: 'balancer' } : { kind: 'neighbour', name: part };
}
