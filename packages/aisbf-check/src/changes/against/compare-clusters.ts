import type { Cluster } from '../../cluster-file/cluster.js';
import { type AcceptedDifference, COMPARED_TOPICS, type ComparedClusters, type ComparedTopic } from '../../model/configuration-snapshot.js';
import { acceptLines, differenceId } from './acceptances.js';
import { type ClusterLabels, type Comparison, type ConfigurationDifference, unacceptedIn } from './comparison.js';
import { differencesIn, type FoundDifference } from './differences.js';
import { whyExpected } from './expected-differences.js';
import { gapsOf } from './gaps.js';
import { storeSharing } from './shared-stores.js';
import { TOPIC_RULES } from './topic-rules.js';

/** Chooses the names for reports. Blue and green clusters often have the same name, as do all cluster files without `name`. */
const labelsOf = ({ candidate, reference }: ComparedClusters): ClusterLabels =>
  candidate.cluster === reference.cluster
    ? { candidate: 'the candidate', reference: 'the reference' }
    : { candidate: candidate.cluster, reference: reference.cluster };

/** Compares one topic, such as providers. If a cluster's full listing could not be read, only the names of the items are compared. */
function compareTopic(topic: ComparedTopic, clusters: ComparedClusters, labels: ClusterLabels) {
  const isRead = (part: 'topics' | 'names'): boolean => [clusters.reference, clusters.candidate].every((cluster) => cluster[part][topic]);
  const part = isRead('topics') ? 'topics' : 'names';
  const [reference, candidate] = [clusters.reference[part][topic], clusters.candidate[part][topic]];
  const gaps = gapsOf(topic, clusters, labels);
  const isByName = part === 'names' && isRead('names');
  return {
    topic,
    differences: reference === undefined || candidate === undefined ? [] : differencesIn(topic, reference, candidate, labels),
    gaps: isByName ? gaps.map((gap) => ({ ...gap, reason: `${gap.reason}, so only their names were compared` })) : gaps,
  };
}

function withStatus(
  found: FoundDifference,
  clusters: ComparedClusters,
  acceptances: ReadonlyMap<string, AcceptedDifference>,
): ConfigurationDifference {
  const { isInconsistent: _, ...difference } = found;
  const accepted = acceptances.get(differenceId(found));
  if (accepted !== undefined) return { ...difference, status: 'accepted', reason: accepted.reason };
  const reason = whyExpected(found, clusters);
  return reason === undefined ? { ...difference, status: 'unaccepted' } : { ...difference, status: 'expected', reason };
}

/**
 * Compares the configuration of the cluster under test (the candidate) with that of another one (the reference), for `gate --against`.
 * It sends nothing: both configurations come from the run record.
 * @param cluster the candidate's cluster file, with the differences that it accepts
 */
export function compareClusters(clusters: ComparedClusters, cluster: Cluster): Comparison {
  const labels = labelsOf(clusters);
  const { acceptedDifferences = [] } = cluster;
  const acceptances = new Map(acceptedDifferences.map((accepted) => [differenceId(accepted), accepted]));
  const topics = COMPARED_TOPICS.map((topic) => compareTopic(topic, clusters, labels));
  const differences = topics.flatMap((topic) => topic.differences).map((found) => withStatus(found, clusters, acceptances));
  const occurring = new Set(differences.map(differenceId));
  const complete = topics.filter(({ gaps }) => gaps.length === 0);
  const stores = storeSharing(clusters, labels);
  return {
    ...labels,
    source: clusters.source,
    readAt: clusters.reference.at,
    equal: complete.filter((topic) => topic.differences.length === 0).map(({ topic }) => topic),
    differences,
    notCompared: [...topics.flatMap(({ gaps }) => gaps), ...stores.gaps],
    shared: stores.shared,
    unusedAcceptances: acceptedDifferences.filter((accepted) => !occurring.has(differenceId(accepted)) && wasCompared(accepted, clusters)),
    acceptLines: acceptLines(unacceptedIn({ differences }), cluster),
    notes: clusters.notes,
  };
}

/** An acceptance is known to be unused only if both clusters were read where its difference would be. */
function wasCompared({ topic, name }: AcceptedDifference, { candidate, reference }: ComparedClusters): boolean {
  return [candidate, reference].every(({ topics }) => {
    const reading = topics[topic];
    return reading !== undefined && (!TOPIC_RULES[topic].isPartial || reading.items.some((item) => item.name === name));
  });
}
