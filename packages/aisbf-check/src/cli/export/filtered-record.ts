import { pick } from 'es-toolkit';
import type { RunRecord } from '../../record/events.js';
import { mapTexts, textsIn } from '../privacy/map-texts.js';
import { filteredAddresses, filteredCluster, keptClusterValues } from './filtered-cluster.js';
import { filteredOutcome } from './filtered-outcome.js';
import { namesIn, type WordFilter, wordFilter } from './word-filter.js';

/**
 * Besides `words`, the filter allows the cluster's ids and the words in the requests, which this tool wrote, except for the prompts of routes.
 * @param words the allowlisted words, in lower case
 */
export function filterFor({ started, observations }: RunRecord, words: ReadonlySet<string>): WordFilter {
  const usersPrompts = started.cluster.routes.flatMap(({ expect }) => expect.prompt?.trim() || []);
  const withoutUsersPrompts = (text: string): string =>
    usersPrompts.reduce((rest, prompt) => (rest.trimEnd().endsWith(prompt) ? rest.slice(0, rest.lastIndexOf(prompt)) : rest), text);
  const requestTexts = observations.flatMap(({ question }) => textsIn(question)).map(withoutUsersPrompts);
  const allowedTexts = [...keptClusterValues(started.cluster), ...requestTexts];
  return wordFilter(words, new Set(allowedTexts.flatMap(namesIn)));
}

const filteredEndEvent = (ended: NonNullable<RunRecord['ended']>, { cluster }: RunRecord['started'], filter: WordFilter): unknown => ({
  ...pick(ended, ['type', 'at', 'durationMs', 'spent', 'observer', 'interrupted', 'cutShort']),
  ...(ended.certain === undefined ? {} : { certain: ended.certain.map(filter.text) }),
  ...(ended.dnsChanges && {
    dnsChanges: ended.dnsChanges.map(({ id, left, joined }) => ({
      id,
      left: filteredAddresses(cluster, id, left, filter),
      joined: filteredAddresses(cluster, id, joined, filter),
    })),
  }),
  ...(ended.problems === undefined ? {} : { problems: ended.problems.map(filter.text) }),
});

/** Every kept field is listed by name, so a new field stays out of exports until it is added here. */
export function filteredEvents(record: RunRecord, filter: WordFilter): readonly unknown[] {
  const { started, decided, planned, observations, repeated = [], ended } = record;
  return [
    {
      ...pick(started, [
        'type',
        'record',
        'tool',
        'at',
        'seed',
        'salt',
        'probes',
        'specRoutes',
        'checks',
        'selection',
        'quick',
        'shard',
        'vantage',
        'unknownChecks',
        'rollout',
      ]),
      cluster: filteredCluster(started.cluster, filter),
    },
    ...(decided === undefined ? [] : [pick(decided, ['type', 'contract', 'release', 'quirks', 'why'])]),
    ...(planned === undefined ? [] : [pick(planned, ['type', 'cells', 'leftOut', 'sharesChats', 'notApplicable', 'worstCase', 'share'])]),
    ...observations.map(({ question, outcome, ...timing }) => ({
      type: 'observed',
      observation: {
        question: mapTexts(question, filter.text),
        outcome: filteredOutcome(outcome, filter),
        ...pick(timing, ['attempt', 'round', 'traceparent', 'at', 'atMs', 'durationMs']),
      },
    })),
    ...repeated.map((event) => pick(event, ['type', 'nth', 'cells', 'unchanged'])),
    ...(ended === undefined ? [] : [filteredEndEvent(ended, started, filter)]),
  ];
}
