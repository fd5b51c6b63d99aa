import type { Cluster } from '../../../cluster-file/cluster.js';
import type { CheckContext } from '../../../engine/check.js';
import { probedNodes } from '../../../engine/nodes.js';
import { toNode } from '../../../engine/probes/http.js';
import { memoizePerObject } from '../../../model/once.js';
import type { Destination } from '../../../model/probe-request.js';
import type { TestCase } from '../../../model/test-case.js';

const isHttps = ({ url }: { readonly url: string }): boolean => new URL(url).protocol === 'https:';

/** Returns the ids of the nodes whose URL in the cluster file is https. */
export const httpsNodes = memoizePerObject((cluster: Cluster): readonly string[] =>
  probedNodes(cluster)
    .filter(isHttps)
    .map(({ id }) => id),
);

/** Returns every https destination of the cluster file: nodes, the balancer, and neighbours (other environments). */
export const httpsDestinations = memoizePerObject(({ cluster }: CheckContext): readonly Destination[] => {
  const { entry: balancer, neighbours } = cluster;
  const nodes = httpsNodes(cluster).map(toNode);
  const balancers: Destination[] = balancer !== undefined && isHttps(balancer) ? [{ kind: 'balancer' }] : [];
  // A neighbour's `probe` holds the URL at which it may be contacted.
  const httpsNeighbours = neighbours.filter(({ probe }) => probe !== undefined && isHttps(probe));
  return [...nodes, ...balancers, ...httpsNeighbours.map(({ name }): Destination => ({ kind: 'neighbour', name }))];
});

/** Returns the fields that identify a destination in a test case. A neighbour's name goes into `part`, the test case's free-form label. */
export function testCaseFieldsOf(to: Destination): Partial<TestCase> {
  if (to.kind === 'node') return { node: to.id };
  return to.kind === 'balancer' ? { entry: 'balancer' } : { part: to.name };
}

/** Returns the destination of a test case. It is the inverse of {@link testCaseFieldsOf}. */
export function tlsDestinationOf({ node, entry, part = '' }: TestCase): Destination {
  if (node !== undefined) return toNode(node);
  return entry === 'balancer' ? { kind: 'balancer' } : { kind: 'neighbour', name: part };
}
