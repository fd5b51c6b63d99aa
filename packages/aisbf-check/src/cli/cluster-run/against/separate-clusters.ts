import { omit, partition } from 'es-toolkit';
import { joinFirstNames } from '../../../changes/listed.js';
import { addressesOf, normalizedAddress } from '../../../cluster-file/addresses.js';
import type { Cluster, ClusterNode, Neighbour } from '../../../cluster-file/cluster.js';
import { UsageError } from '../../process/exit-codes.js';
import type { Reference } from './reference.js';

/**
 * The two clusters of `gate --against`: the candidate is tested, and the reference is only read for comparison.
 * No address of the candidate leads to the reference, and the reference lists none of the candidate's nodes.
 */
export interface SeparateClusters {
  readonly candidate: Cluster;
  readonly reference: Reference;
  /** Notes for the report about the parts that were removed from the two cluster files. */
  readonly notes: readonly string[];
}

/** Whether an address of the node also belongs to one of the cluster's nodes or to its balancer (`entry`). */
const isAmong = (node: ClusterNode, cluster: Pick<Cluster, 'nodes' | 'entry'>): boolean =>
  addressesOf({ nodes: [node] }).some((address) => addressesOf(cluster).includes(address));

/** Removes the candidate's nodes from the reference. For example, the cluster file of production may also list the canary node under test. */
function withoutCandidateNodes({ candidate, reference, notes }: SeparateClusters): SeparateClusters {
  const [common, nodes] = partition(reference.cluster.nodes, (node) => isAmong(node, { nodes: candidate.nodes }));
  if (common.length === 0) return { candidate, reference, notes };
  if (nodes.length === 0)
    throw new UsageError(
      `Failed to compare with ${reference.source}: all of its nodes are nodes of the candidate. Please name another cluster, or a record of this one from before the deployment.`,
    );
  const note = `Both cluster files list the address of ${joinFirstNames(common.map(({ id }) => id))}, which counts only as part of the candidate.`;
  return { candidate, reference: { ...reference, cluster: { ...reference.cluster, nodes } }, notes: [...notes, note] };
}

/** Removes the candidate's balancer if the reference uses it too. In a blue-green deployment, it leads to the old cluster until the switch. */
function withoutSharedBalancer({ candidate, reference, notes }: SeparateClusters): SeparateClusters {
  if (candidate.entry === undefined || !isAmong({ ...candidate.entry, id: 'balancer' }, reference.cluster))
    return { candidate, reference, notes };
  // A spec is a test that the user wrote. `on` says where the spec, or one of its steps, is sent.
  const spec = candidate.specs?.find(({ on, steps, cleanup }) =>
    [on, ...[...steps, ...cleanup].map((step) => step.on)].some((targets) => typeof targets !== 'string' && targets.includes('balancer')),
  );
  if (spec !== undefined)
    throw new UsageError(
      `Failed to compare with ${reference.source}: the spec "${spec.name}" runs on the balancer, which leads to that cluster. Please give the candidate its own entry, or exclude the spec in the candidate's cluster file.`,
    );
  const note = 'The balancer was not tested, because it is also the entry of the reference.';
  return { candidate: omit(candidate, ['entry']), reference, notes: [...notes, note] };
}

/** Stops the candidate from probing a neighbour (another environment in its cluster file) that is the reference: a probe would send it a chat. */
function withoutNeighbourProbes({ candidate, reference, notes }: SeparateClusters): SeparateClusters {
  const { nodes, entry, environment } = reference.cluster;
  const addresses = [...nodes, ...(entry === undefined ? [] : [entry])].map(({ url }) => normalizedAddress(url));
  const leadsToReference = ({ name, probe }: Neighbour): boolean =>
    probe !== undefined && (name === environment || addresses.includes(normalizedAddress(probe.url)));
  const neighbours = candidate.neighbours.map((neighbour) => (leadsToReference(neighbour) ? omit(neighbour, ['probe']) : neighbour));
  const skipped = candidate.neighbours
    .filter(leadsToReference)
    .map(({ name }) => `The neighbour ${name} was not probed, because it is the reference.`);
  return { candidate: { ...candidate, neighbours }, reference, notes: [...notes, ...skipped] };
}

const withoutRoutesToReference = (clusters: SeparateClusters): SeparateClusters => withoutNeighbourProbes(withoutSharedBalancer(clusters));

/**
 * Removes from the candidate every address that leads to the reference, so that `--allow` has no effect there.
 * @throws {UsageError} if the two cannot be separated
 */
export function separateClusters(candidate: Cluster, reference: Reference): SeparateClusters {
  const clusters = { candidate, reference, notes: [] };
  if (reference.recorded === undefined) return withoutRoutesToReference(withoutCandidateNodes(clusters));
  // If the record has one of the candidate's nodes, it shows the same cluster before an in-place deployment.
  const isSameCluster = candidate.nodes.some((node) => isAmong(node, { nodes: reference.cluster.nodes }));
  return isSameCluster ? clusters : withoutRoutesToReference(clusters);
}
