import { difference } from 'es-toolkit';
import type { ComparedClusters, ComparedTopic, ConfigurationSnapshot } from '../../model/configuration-snapshot.js';
import { listed } from '../listed.js';
import type { ClusterLabels, ComparisonGap } from './comparison.js';
import { itemNames } from './differences.js';
import { TOPIC_RULES } from './topic-rules.js';

interface LabelledCluster {
  readonly snapshot: ConfigurationSnapshot;
  readonly label: string;
  readonly other: ConfigurationSnapshot;
  readonly isRecord?: boolean;
}

const DECLARATIONS = { global: 'global identity', mysql: 'mysql' } as const;

const hasResponse = ({ topics, names }: ConfigurationSnapshot): boolean =>
  [...Object.values(names), topics.models, topics.release].some((reading) => reading !== undefined);

/** Explains why a topic, such as providers, could not be read from a cluster, and decides how that affects the gate. */
function unreadTopic(topic: ComparedTopic, { snapshot, label, other, isRecord }: LabelledCluster): Omit<ComparisonGap, 'topic'> {
  const { needs, isRequired } = TOPIC_RULES[topic];
  const isOneSided = other.topics[topic] !== undefined;
  if (needs !== undefined && !snapshot.declares.includes(needs))
    return { reason: `the cluster file of ${label} has no ${DECLARATIONS[needs]}`, effect: isOneSided ? 'warning' : 'none' };
  const effect = isRequired ? 'inconclusive' : isOneSided ? 'warning' : 'none';
  if (isRecord) return { reason: `the record of ${label} lacks the responses`, effect };
  if (needs === 'mysql') return { reason: `could not be read from the database of ${label}`, effect };
  if (!hasResponse(snapshot)) return { reason: `no node of ${label} gave a valid response`, effect };
  return { reason: `no node of ${label} returned the listing${needs === 'global' ? ' for its global token' : ''}`, effect };
}

function gapsOfCluster(topic: ComparedTopic, cluster: LabelledCluster): readonly ComparisonGap[] {
  const { snapshot, label, other } = cluster;
  const [reading, otherReading] = [snapshot.topics[topic], other.topics[topic]];
  if (reading === undefined) return [{ topic, ...unreadTopic(topic, cluster) }];
  if (otherReading === undefined) return [];
  if (TOPIC_RULES[topic].isPartial) {
    const unmatched = difference(itemNames(reading), itemNames(otherReading));
    return unmatched.length === 0 ? [] : [{ topic, reason: `read only in ${label}: ${listed(unmatched)}`, effect: 'none' }];
  }
  const unread = TOPIC_RULES[topic].needs === 'mysql' ? [] : difference(snapshot.nodes, reading.sources);
  return unread.length === 0 ? [] : [{ topic, reason: `not read on ${listed(unread)} of ${label}`, effect: 'warning' }];
}

/** Lists what `gate --against` could not compare of a topic, and why. The list is empty only if both clusters were read in full. */
export function gapsOf(
  topic: ComparedTopic,
  { candidate, reference, sourceKind }: ComparedClusters,
  labels: ClusterLabels,
): readonly ComparisonGap[] {
  return [
    ...gapsOfCluster(topic, { snapshot: reference, label: labels.reference, other: candidate, isRecord: sourceKind === 'record' }),
    ...gapsOfCluster(topic, { snapshot: candidate, label: labels.candidate, other: reference }),
  ];
}

/** Returns one line for each reason, with the topics that it applies to. */
export function gapLines(gaps: readonly ComparisonGap[]): readonly string[] {
  const topicsByReason = new Map<string, readonly string[]>();
  for (const { topic, reason } of gaps) topicsByReason.set(reason, [...(topicsByReason.get(reason) ?? []), topic]);
  return [...topicsByReason].map(([reason, topics]) => `${topics.join(', ')}: ${reason}`);
}
