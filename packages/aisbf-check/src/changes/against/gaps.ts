import { difference } from 'es-toolkit';
import type { ComparedClusters, ComparedTopic, ConfigurationSnapshot } from '../../model/configuration-snapshot.js';
import { joinFirstNames } from '../listed.js';
import type { ClusterLabels, ComparisonGap } from './comparison.js';
import { itemNames } from './differences.js';
import { TOPIC_RULES } from './topic-rules.js';

interface LabelledCluster {
  readonly snapshot: ConfigurationSnapshot;
  readonly label: string;
  readonly other: ConfigurationSnapshot;
  readonly isRecord?: boolean;
}

const SETTING_NAMES = { global: 'global identity', mysql: 'mysql' } as const;

const hasResponse = ({ topics, names }: ConfigurationSnapshot): boolean =>
  [...Object.values(names), topics.models, topics.release].some((reading) => reading !== undefined);

function explainUnreadTopic(topic: ComparedTopic, { snapshot, label, other, isRecord }: LabelledCluster): Omit<ComparisonGap, 'topic'> {
  const { needs, isRequired, whyUnread } = TOPIC_RULES[topic];
  const wasReadInOtherCluster = other.topics[topic] !== undefined;
  // An optional topic causes a warning only if the other cluster has something to compare.
  const optionalEffect = wasReadInOtherCluster ? 'warning' : 'none';
  if (needs !== undefined && !snapshot.declares.includes(needs))
    return { reason: `the cluster file of ${label} has no ${SETTING_NAMES[needs]}`, effect: optionalEffect };
  if (whyUnread !== undefined) return { reason: `not read in ${label}; ${whyUnread}`, effect: 'none' };
  const effect = isRequired ? 'inconclusive' : optionalEffect;
  if (isRecord) return { reason: `the record of ${label} lacks the responses`, effect };
  if (needs === 'mysql') return { reason: `could not be read from the database of ${label}`, effect };
  if (!hasResponse(snapshot)) return { reason: `no node of ${label} gave a valid response`, effect };
  return { reason: `no node of ${label} returned the listing${needs === 'global' ? ' for its global token' : ''}`, effect };
}

function gapsOfCluster(topic: ComparedTopic, cluster: LabelledCluster): readonly ComparisonGap[] {
  const { snapshot, label, other } = cluster;
  const [listing, otherListing] = [snapshot.topics[topic], other.topics[topic]];
  if (listing === undefined) return [{ topic, ...explainUnreadTopic(topic, cluster) }];
  if (otherListing === undefined) return [];
  if (TOPIC_RULES[topic].isPartial) {
    const unmatched = difference(itemNames(listing), itemNames(otherListing));
    return unmatched.length === 0 ? [] : [{ topic, reason: `read only in ${label}: ${joinFirstNames(unmatched)}`, effect: 'none' }];
  }
  const unreadNodes = TOPIC_RULES[topic].needs === 'mysql' ? [] : difference(snapshot.nodes, listing.sources);
  return unreadNodes.length === 0 ? [] : [{ topic, reason: `not read on ${joinFirstNames(unreadNodes)} of ${label}`, effect: 'warning' }];
}

/** The list is empty only if both clusters were read in full. */
export function comparisonGapsOf(
  topic: ComparedTopic,
  { candidate, reference, sourceKind }: ComparedClusters,
  labels: ClusterLabels,
): readonly ComparisonGap[] {
  return [
    ...gapsOfCluster(topic, { snapshot: reference, label: labels.reference, other: candidate, isRecord: sourceKind === 'record' }),
    ...gapsOfCluster(topic, { snapshot: candidate, label: labels.candidate, other: reference }),
  ];
}

export function gapLines(gaps: readonly ComparisonGap[]): readonly string[] {
  const topicsByReason = new Map<string, readonly string[]>();
  for (const { topic, reason } of gaps) topicsByReason.set(reason, [...(topicsByReason.get(reason) ?? []), topic]);
  return [...topicsByReason].map(([reason, topics]) => `${topics.join(', ')}: ${reason}`);
}
