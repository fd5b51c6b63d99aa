import { acceptLines, differenceId } from '../../cluster-file/acceptances.js';
import type { Cluster } from '../../cluster-file/cluster.js';
import { hasSwitches } from '../../contracts/rotation-switches.js';
import { type AcceptedDifference, COMPARED_TOPICS, type ComparedClusters, type ComparedTopic } from '../../model/configuration-snapshot.js';
import { type ClusterLabels, type Comparison, type ConfigurationDifference, unacceptedDifferences } from './comparison.js';
import { differencesIn, type FoundDifference } from './differences.js';
import { releasesOf, whyExpected } from './expected-differences.js';
import { comparisonGapsOf } from './gaps.js';
import { storeSharing } from './shared-stores.js';
import { TOPIC_RULES } from './topic-rules.js';

const UNSEEN_SETTINGS = ['keys of providers', 'selection models', 'rate limits', 'cooldowns', 'cache settings'];

/** Blue and green clusters often have the same name, as do all cluster files without `name`. */
const labelsOf = ({ candidate, reference }: ComparedClusters): ClusterLabels =>
  candidate.cluster === reference.cluster
    ? { candidate: 'the candidate', reference: 'the reference' }
    : { candidate: candidate.cluster, reference: reference.cluster };

/** Without a full listing from each cluster, only names are compared. */
function compareTopic(topic: ComparedTopic, clusters: ComparedClusters, labels: ClusterLabels) {
  const bothHave = (detail: 'topics' | 'names'): boolean =>
    [clusters.reference, clusters.candidate].every((cluster) => cluster[detail][topic]);
  const detail = bothHave('topics') ? 'topics' : 'names';
  const [reference, candidate] = [clusters.reference[detail][topic], clusters.candidate[detail][topic]];
  const gaps = comparisonGapsOf(topic, clusters, labels);
  const isByName = detail === 'names' && bothHave('names');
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
  // `isInconsistent` is internal, so it is left out of the result.
  const { isInconsistent: _, ...difference } = found;
  const accepted = acceptances.get(differenceId(found));
  if (accepted !== undefined) return { ...difference, status: 'accepted', reason: accepted.reason };
  const reason = whyExpected(found, clusters);
  return reason === undefined ? { ...difference, status: 'unaccepted' } : { ...difference, status: 'expected', reason };
}

/**
 * Returns the differences and shared stores of the 2 clusters. It sends nothing: both configurations come from the run record.
 * @param cluster the candidate's cluster file, with the differences that it accepts
 */
export function compareClusters(clusters: ComparedClusters, cluster: Cluster): Comparison {
  const labels = labelsOf(clusters);
  const acceptedDifferences = (cluster.acceptedDifferences ?? []).filter(({ node }) => node === undefined);
  const acceptances = new Map(acceptedDifferences.map((accepted) => [differenceId(accepted), accepted]));
  const obeysSwitches = [clusters.candidate, clusters.reference].flatMap(releasesOf).some(hasSwitches);
  const topics = COMPARED_TOPICS.filter((topic) => topic !== 'switches' || obeysSwitches).map((topic) =>
    compareTopic(topic, clusters, labels),
  );
  const differences = topics.flatMap((topic) => topic.differences).map((found) => withStatus(found, clusters, acceptances));
  const foundIds = new Set(differences.map(differenceId));
  const fullyCompared = topics.filter(({ gaps }) => gaps.length === 0);
  const stores = storeSharing(clusters, labels);
  return {
    ...labels,
    source: clusters.source,
    readAt: clusters.reference.at,
    equal: fullyCompared.filter((topic) => topic.differences.length === 0).map(({ topic }) => topic),
    notSeen: UNSEEN_SETTINGS,
    differences,
    notCompared: [...topics.flatMap(({ gaps }) => gaps), ...stores.gaps],
    shared: stores.shared,
    unusedAcceptances: acceptedDifferences.filter((accepted) => !foundIds.has(differenceId(accepted)) && wasCompared(accepted, clusters)),
    acceptLines: acceptLines(unacceptedDifferences({ differences }), cluster),
    notes: clusters.notes,
  };
}

/** True if the item of this accepted difference was read in both clusters. Otherwise the acceptance must not be reported as unused. */
function wasCompared({ topic, name }: AcceptedDifference, { candidate, reference }: ComparedClusters): boolean {
  return [candidate, reference].every(({ topics }) => {
    const listing = topics[topic];
    if (listing === undefined) return false;
    return !TOPIC_RULES[topic].isPartial || listing.items.some((item) => item.name === name);
  });
}
