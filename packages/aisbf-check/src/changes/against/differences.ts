/**
 * Finds the differences between 2 clusters in one topic (a kind of configuration, such as rotations). A topic consists of named items with
 * fields. Each item is read from one or more sources: the nodes, or MySQL. `from` is the reference's value, and `to` the candidate's.
 */

import { uniq } from 'es-toolkit';
import type { ComparedTopic, ConfigurationItem, DifferenceKey, TopicReading } from '../../model/configuration-snapshot.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import { joinFirstNames } from '../listed.js';
import type { ClusterLabels } from './comparison.js';
import { digestText } from './provider-endpoint.js';
import { TOPIC_RULES } from './topic-rules.js';

/** A setting that differs between the cluster under test (the candidate) and the cluster that it is compared with (the reference). */
export interface FoundDifference extends DifferenceKey {
  readonly text: string;
  /** True if the nodes of one cluster disagree on it. */
  readonly isInconsistent: boolean;
}

/** These words stand in for a value if a setting has none but exists, or does not exist. */
const PRESENT = 'present';
const ABSENT = 'absent';
const MAX_SUMMARY_LENGTH = 200;
/** An item or field has the empty name if it is the only one, such as the release of a node. */
const UNNAMED = '';

/** Maps each value that one cluster has for a setting to its sources (nodes, or MySQL). Sources that lack the setting are under undefined. */
type Variants = ReadonlyMap<string | undefined, readonly string[]>;

/** One cluster's items of one name, and the sources that lack that name. */
interface ItemInCluster {
  readonly items: readonly ConfigurationItem[];
  readonly lacking: readonly string[];
}

/** Returns a function that looks up one cluster's items by name. */
function itemLookupFor({ items, sources }: TopicReading): (name: string) => ItemInCluster {
  const byName = new Map<string, ConfigurationItem[]>();
  for (const item of items) byName.set(item.name, [...(byName.get(item.name) ?? []), item]);
  return (name) => {
    const named = byName.get(name) ?? [];
    const having = new Set(named.flatMap((item) => item.sources));
    return { items: named, lacking: sources.filter((source) => !having.has(source)) };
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

/** Summarizes all fields of an item in one value, so that accepting a new rotation accepts only these members and weights. */
function summaryOf({ values }: ConfigurationItem): string {
  const fields = Object.entries(values).map(([field, value]) => (value === '' ? field : `${field}=${value}`));
  const summary = fields.toSorted().join(', ') || PRESENT;
  return summary.length > MAX_SUMMARY_LENGTH ? `${fields.length} entries, ${digestText(summary)}` : summary;
}

/** Returns a function that reads one field of an item. It yields undefined if the item lacks the field. */
const fieldValue =
  (field: string) =>
  ({ values }: ConfigurationItem): string | undefined =>
    Object.hasOwn(values, field) ? values[field] || PRESENT : undefined;

/** Returns one cluster's value as `from` or `to`, such as `1 or 2` if its nodes disagree. Node ids are left out: they change with each deployment. */
function combinedValue(variants: Variants): string | undefined {
  const values = [...variants.keys()];
  if (values.length === 1) return values[0];
  return values
    .map((value) => value ?? ABSENT)
    .toSorted()
    .join(' or ');
}

const joinWords = (...words: readonly (string | undefined)[]): string => words.filter(Boolean).join(' ');

/** Names the setting that differs, as in `column role in table users`. */
function subjectOf({ topic, name, field }: DifferenceKey): string {
  const { itemNoun, fieldNoun } = TOPIC_RULES[topic];
  return field === undefined ? joinWords(itemNoun, name) : joinWords(fieldNoun, field, 'in', itemNoun, name);
}

/** Describes a difference from its key alone, which is enough if the nodes of each cluster agree. */
export function differenceText(key: DifferenceKey, labels: ClusterLabels): string {
  const { from, to, field, topic } = key;
  const shown = (value: string): string => joinWords(field === undefined ? undefined : TOPIC_RULES[topic].valueNoun, value);
  if (from !== undefined && to !== undefined)
    return `${subjectOf(key)}: ${shown(to)} in ${labels.candidate}, ${shown(from)} in ${labels.reference}`;
  const value = from ?? to ?? PRESENT;
  const owner = from === undefined ? labels.candidate : labels.reference;
  return `only ${owner} has ${subjectOf(key)}${value === PRESENT ? '' : ` (${shown(value)})`}`;
}

/** Describes a difference for which the nodes of at least one cluster disagree among themselves. */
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
  // Disagreement within a cluster is always reported, even if both clusters have the same set of values: their shares may differ.
  const isInconsistent = reference.size > 1 || candidate.size > 1;
  if (from === to && !isInconsistent) return [];
  const key = { ...subject, ...omitUndefined({ from, to }) };
  return [
    { ...key, isInconsistent, text: isInconsistent ? inconsistencyText(key, reference, candidate, labels) : differenceText(key, labels) },
  ];
}

/** Compares one item field by field. If some source lacks the item, the item is compared as a whole instead. */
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

/** Finds the differences of one topic: one for each field, or one for a whole item that some source lacks. */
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
      // Only some items of a partial topic are read, so a missing item proves nothing.
      if (TOPIC_RULES[topic].isPartial && isMissingInOneCluster) return [];
      return itemDifferences(name === UNNAMED ? { topic } : { topic, name }, referenceSide, candidateSide, labels);
    });
}
