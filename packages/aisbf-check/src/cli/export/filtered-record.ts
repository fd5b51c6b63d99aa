import { pick } from 'es-toolkit';
import type { RunRecord } from '../../record/events.js';
import { filteredCluster, keptClusterValues } from './filtered-cluster.js';
import { filteredOutcome } from './filtered-outcome.js';
import { mapTexts, textsIn } from './map-texts.js';
import { namesIn, type WordFilter, wordFilter } from './word-filter.js';

/**
 * Builds the word filter for exporting a record. It also allows the cluster's ids and the words in the requests, which this tool wrote.
 *
 * @param words the allowlisted words, in lower case
 */
export function filterFor({ started, observations }: RunRecord, words: ReadonlySet<string>): WordFilter {
  const allowedTexts = [...keptClusterValues(started.cluster), ...observations.flatMap(({ question }) => textsIn(question))];
  return wordFilter(words, new Set(allowedTexts.flatMap(namesIn)));
}

/**
 * Returns the events of one run, with all addresses, names and texts replaced that the filter does not allow.
 * Every kept field is listed by name, so a new field stays out of exports until it is added here.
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
    ...observations.map(({ question, outcome, ...timing }) => ({
      type: 'observed',
      observation: {
        question: withoutAddresses(question),
        outcome: filteredOutcome(outcome, filter),
        ...pick(timing, ['attempt', 'round', 'traceparent', 'at', 'atMs', 'durationMs']),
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
