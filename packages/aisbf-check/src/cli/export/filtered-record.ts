import { pick } from 'es-toolkit';
import type { RunRecord } from '../../record/events.js';
import { filteredCluster, idsOf } from './filtered-cluster.js';
import { filteredOutcome } from './filtered-outcome.js';
import { mapTexts, textsIn } from './map-texts.js';
import { namesIn, type WordFilter, wordFilter } from './word-filter.js';

/**
 * The filter for a record. What the probes of a run say themselves is ours, and the ids in them are the cluster's.
 *
 * @param words the public ones, in lower case
 */
export function filterFor({ started, observations }: RunRecord, words: ReadonlySet<string>): WordFilter {
  const own = [...idsOf(started.cluster), ...observations.flatMap(({ question }) => textsIn(question))];
  return wordFilter(words, new Set(own.flatMap(namesIn)));
}

/**
 * Takes out of one run what others need not see: addresses, names and texts that are neither ids of the cluster file nor public words. Each
 * field that stays is named.
 */
export function filteredEvents(record: RunRecord, filter: WordFilter): readonly unknown[] {
  const { started, decided, planned, observations, repeated = [], ended } = record;
  const withoutAddresses = (value: unknown): unknown => mapTexts(value, filter.text);
  return [
    {
      ...pick(started, ['type', 'record', 'tool', 'at', 'seed', 'checks', 'selection', 'shard', 'vantage', 'unknownChecks']),
      cluster: filteredCluster(started.cluster, filter),
    },
    ...(decided === undefined ? [] : [pick(decided, ['type', 'contract', 'release', 'quirks', 'why'])]),
    ...(planned === undefined ? [] : [pick(planned, ['type', 'cells', 'notApplicable', 'worstCase', 'share'])]),
    ...observations.map(({ question, outcome, ...when }) => ({
      type: 'observed',
      observation: {
        question: withoutAddresses(question),
        outcome: filteredOutcome(outcome, filter),
        ...pick(when, ['attempt', 'round', 'traceparent', 'at', 'atMs', 'durationMs']),
      },
    })),
    ...repeated.map((event) => pick(event, ['type', 'nth', 'cells'])),
    ...(ended === undefined
      ? []
      : [
          {
            ...pick(ended, ['type', 'at', 'durationMs', 'spent', 'observer', 'interrupted']),
            ...(ended.certain === undefined ? {} : { certain: ended.certain.map(filter.text) }),
            ...(ended.problems === undefined ? {} : { problems: ended.problems.map(filter.text) }),
          },
        ]),
  ];
}
