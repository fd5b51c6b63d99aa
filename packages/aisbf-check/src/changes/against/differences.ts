import { uniq } from 'es-toolkit';
import type { ComparedTopic, ConfigurationItem, DifferenceKey, TopicReading } from '../../model/configuration-snapshot.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import { isSameEndpoint } from '../endpoint-text.js';
import { joinFirstNames } from '../listed.js';
import type { ClusterLabels } from './comparison.js';
import { digestText } from './provider-endpoint.js';
import { TOPIC_RULES } from './topic-rules.js';

/** `from` is its value in the reference, and `to` its value in the candidate. */
export interface FoundDifference extends DifferenceKey {
  readonly text: string;
  /** True if the nodes within one cluster have different values for the setting. */
  readonly isInconsistent: boolean;
}

/** Stands in for the value of a setting that exists but is empty. */
const PRESENT = 'present';
/** Stands in for the value of a setting that does not exist. */
const ABSENT = 'absent';
const MAX_SUMMARY_LENGTH = 200;
/** An item or field has the empty name if it is the only one, such as the release of a node. */
const UNNAMED = '';

/** Maps each value of a setting in one cluster to the sources (nodes, or MySQL) that reported it. The key is undefined for a missing setting. */
type Variants = ReadonlyMap<string | undefined, readonly string[]>;

interface ItemInCluster {
  /** Holds several items if the sources disagree. */
  readonly items: readonly ConfigurationItem[];
  /** The sources that do not have the item. */
  readonly lacking: readonly string[];
}

function itemLookupFor({ items, sources }: TopicReading): (name: string) => ItemInCluster {
  const byName = new Map<string, ConfigurationItem[]>();
  for (const item of items) byName.set(item.name, [...(byName.get(item.name) ?? []), item]);
  return (name) => {
    const named = byName.get(name) ?? [];
    const sourcesWithItem = new Set(named.flatMap((item) => item.sources));
    return { items: named, lacking: sources.filter((source) => !sourcesWithItem.has(source)) };
  };
}

function variantsOf({ items, lacking }: ItemInCluster, valueIn: (item: ConfigurationItem) => string | undefined): Variants {
  const variants = new Map<string | undefined, readonly string[]>(lacking.length === 0 ? [] : [[undefined, lacking]]);
  for (const item of items) {
    const value = valueIn(item);
    variants.set(value, [...(variants.get(value) ?? []), ...item.sources]);
  }
  return variants;
}

/** Summarizes all fields of an item in one value. A user who accepts a new rotation thus accepts only its current members and weights. */
function summaryOf({ values }: ConfigurationItem): string {
  const fields = Object.entries(values).map(([field, value]) => (value === '' || field === UNNAMED ? field + value : `${field}=${value}`));
  const summary = fields.toSorted().join(', ') || PRESENT;
  return summary.length > MAX_SUMMARY_LENGTH ? `${fields.length} entries, ${digestText(summary)}` : summary;
}

const fieldValue =
  (field: string) =>
  ({ values }: ConfigurationItem): string | undefined =>
    Object.hasOwn(values, field) ? values[field] || PRESENT : undefined;

/** Joins one cluster's values into one text, such as `1 or 2` if its nodes disagree. Node ids are left out: they change with each deployment. */
function combinedValue(variants: Variants): string | undefined {
  const values = [...variants.keys()];
  if (values.length === 1) return values[0];
  return values
    .map((value) => value ?? ABSENT)
    .toSorted()
    .join(' or ');
}

const joinWords = (...words: readonly (string | undefined)[]): string => words.filter(Boolean).join(' ');

function subjectOf({ topic, name, field }: DifferenceKey): string {
  const { itemNoun, fieldNoun } = TOPIC_RULES[topic];
  return field === undefined ? joinWords(itemNoun, name) : joinWords(fieldNoun, field, 'in', itemNoun, name);
}

export function differenceText(key: DifferenceKey, labels: ClusterLabels): string {
  const { from, to, field, topic } = key;
  const shown = (value: string): string => joinWords(field === undefined ? undefined : TOPIC_RULES[topic].valueNoun, value);
  if (from !== undefined && to !== undefined)
    return `${subjectOf(key)}: ${shown(to)} in ${labels.candidate}, ${shown(from)} in ${labels.reference}`;
  const value = from ?? to ?? PRESENT;
  const owner = from === undefined ? labels.candidate : labels.reference;
  return `only ${owner} has ${subjectOf(key)}${value === PRESENT ? '' : ` (${shown(value)})`}`;
}

function inconsistencyText(key: DifferenceKey, reference: Variants, candidate: Variants, labels: ClusterLabels): string {
  const sideText = (variants: Variants, label: string): string => {
    if (variants.size === 1) return `${combinedValue(variants) ?? ABSENT} in ${label}`;
    const groups = [...variants].map(([value, sources]) => `${value ?? ABSENT} on ${joinFirstNames(sources.toSorted())}`);
    return `the nodes of ${label} disagree (${groups.toSorted().join('; ')})`;
  };
  return `${subjectOf(key)}: ${sideText(candidate, labels.candidate)}, ${sideText(reference, labels.reference)}`;
}

function differenceOf(subject: DifferenceKey, reference: Variants, candidate: Variants, labels: ClusterLabels): readonly FoundDifference[] {
  const [from, to] = [combinedValue(reference), combinedValue(candidate)];
  // Disagreement within a cluster is always reported. Both clusters may have `1 or 2`, but with different numbers of nodes for each value.
  const isInconsistent = reference.size > 1 || candidate.size > 1;
  const isSame = subject.field === 'endpoint' ? isSameEndpoint(from, to) : from === to;
  if (isSame && !isInconsistent) return [];
  const key = { ...subject, ...omitUndefined({ from, to }) };
  return [
    { ...key, isInconsistent, text: isInconsistent ? inconsistencyText(key, reference, candidate, labels) : differenceText(key, labels) },
  ];
}

function itemDifferences(
  subject: DifferenceKey,
  reference: ItemInCluster,
  candidate: ItemInCluster,
  labels: ClusterLabels,
): readonly FoundDifference[] {
  if (reference.lacking.length > 0 || candidate.lacking.length > 0)
    return differenceOf(subject, variantsOf(reference, summaryOf), variantsOf(candidate, summaryOf), labels);
  const fields = uniq([...reference.items, ...candidate.items].flatMap(({ values }) => Object.keys(values)));
  return fields.toSorted().flatMap((field) => {
    const valueIn = fieldValue(field);
    return differenceOf(
      field === UNNAMED ? subject : { ...subject, field },
      variantsOf(reference, valueIn),
      variantsOf(candidate, valueIn),
      labels,
    );
  });
}

export const itemNames = ({ items }: TopicReading): readonly string[] => uniq(items.map(({ name }) => name));

export function differencesIn(
  topic: ComparedTopic,
  reference: TopicReading,
  candidate: TopicReading,
  labels: ClusterLabels,
): readonly FoundDifference[] {
  const [inReference, inCandidate] = [itemLookupFor(reference), itemLookupFor(candidate)];
  return uniq([...itemNames(reference), ...itemNames(candidate)])
    .toSorted()
    .flatMap((name) => {
      const [referenceSide, candidateSide] = [inReference(name), inCandidate(name)];
      const isMissingInOneCluster = referenceSide.items.length === 0 || candidateSide.items.length === 0;
      // A missing item proves nothing if the listing is partial.
      if (TOPIC_RULES[topic].isPartial && isMissingInOneCluster) return [];
      return itemDifferences(name === UNNAMED ? { topic } : { topic, name }, referenceSide, candidateSide, labels);
    });
}
