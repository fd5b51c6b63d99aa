import { omit, partition } from 'es-toolkit';
import { joinFirstNames } from '../../../changes/listed.js';
import { addressesOf, normalizedAddress } from '../../../cluster-file/addresses.js';
import type { Cluster, ClusterNode, Neighbour } from '../../../cluster-file/cluster.js';
import { UsageError } from '../../../run/exit-codes.js';
import type { Reference } from './reference.js';

/** No address of the candidate leads to the reference, and the reference lists none of the candidate's nodes. */
export interface SeparateClusters {
  readonly candidate: Cluster;
  readonly reference: Reference;
  readonly notes: readonly string[];
}

type Places = Pick<Cluster, 'nodes' | 'entry' | 'dns'>;

const overlap = (first: Places, second: Places): boolean => addressesOf(first).some((address) => addressesOf(second).includes(address));

/** Two DNS names may have the same node, so such a node is compared by its IP address. */
const byAddress = (node: ClusterNode): ClusterNode => (node.dns === undefined ? node : { id: node.id, url: node.url });

const sharesAddressWith = (node: ClusterNode, cluster: Places): boolean =>
  overlap({ nodes: [byAddress(node)] }, { ...cluster, nodes: cluster.nodes.map(byAddress) });

/** The cluster file of production may also list the canary node under test. */
function withoutCandidateNodes({ candidate, reference, notes }: SeparateClusters): SeparateClusters {
  const [common, remainingNodes] = partition(reference.cluster.nodes, (node) => sharesAddressWith(node, { nodes: candidate.nodes }));
  if (common.length === 0) return { candidate, reference, notes };
  if (remainingNodes.length === 0)
    throw new UsageError(
      `Failed to compare with ${reference.source}: all of its nodes are nodes of the candidate. Please name another cluster, or a record of this one from before the deployment.`,
    );
  const note = `Both cluster files list the address of ${joinFirstNames(common.map(({ id }) => id))}, which counts only as part of the candidate.`;
  return { candidate, reference: { ...reference, cluster: { ...reference.cluster, nodes: remainingNodes } }, notes: [...notes, note] };
}

/** The balancer of a blue-green deployment leads to the old cluster until traffic is switched. */
function withoutSharedBalancer({ candidate, reference, notes }: SeparateClusters): SeparateClusters {
  if (candidate.entry === undefined || !sharesAddressWith({ ...candidate.entry, id: 'balancer' }, reference.cluster))
    return { candidate, reference, notes };
  const spec = candidate.specs?.find(({ on, steps, cleanup }) => {
    const targetLists = [on, ...[...steps, ...cleanup].map((step) => step.on)];
    return targetLists.some((targets) => typeof targets !== 'string' && targets.includes('balancer'));
  });
  if (spec !== undefined)
    throw new UsageError(
      `Failed to compare with ${reference.source}: the spec "${spec.name}" runs on the balancer, but the balancer's address belongs to the reference cluster, so the spec would not test the candidate. Please set "entry" in the candidate's cluster file to a balancer of its own, or exclude the spec there.`,
    );
  const note = 'The balancer was not tested, because it is also the entry of the reference.';
  return { candidate: omit(candidate, ['entry']), reference, notes: [...notes, note] };
}

/**
 * Stops the candidate from sending test chats to the reference. The candidate's cluster file may list the reference as a neighbour, and a
 * neighbour with a `probe` gets such a chat.
 */
function withoutNeighbourProbes({ candidate, reference, notes }: SeparateClusters): SeparateClusters {
  const { nodes, dns = [], entry, environment } = reference.cluster;
  const addresses = [...nodes, ...dns, ...(entry === undefined ? [] : [entry])].map(({ url }) => normalizedAddress(url));
  const leadsToReference = ({ name, probe }: Neighbour): boolean =>
    probe !== undefined && (name === environment || addresses.includes(normalizedAddress(probe.url)));
  const neighbours = candidate.neighbours.map((neighbour) => (leadsToReference(neighbour) ? omit(neighbour, ['probe']) : neighbour));
  const skipNotes = candidate.neighbours
    .filter(leadsToReference)
    .map(({ name }) => `The neighbour ${name} was not probed, because it is the reference.`);
  return { candidate: { ...candidate, neighbours }, reference, notes: [...notes, ...skipNotes] };
}

const withoutAccessToReference = (clusters: SeparateClusters): SeparateClusters => withoutNeighbourProbes(withoutSharedBalancer(clusters));

/**
 * Removes from the candidate every address that leads to the reference. The writes and chats that `--allow` permits then cannot reach it.
 * @throws {UsageError} if the two cannot be separated
 */
export function separateClusters(candidate: Cluster, reference: Reference): SeparateClusters {
  const clusters = { candidate, reference, notes: [] };
  if (reference.recorded === undefined) return withoutAccessToReference(withoutCandidateNodes(clusters));
  // If the record has one of the candidate's nodes or DNS names, it shows the same cluster before an in-place deployment.
  const isSameCluster = overlap(omit(candidate, ['entry']), omit(reference.cluster, ['entry']));
  return isSameCluster ? clusters : withoutAccessToReference(clusters);
}
