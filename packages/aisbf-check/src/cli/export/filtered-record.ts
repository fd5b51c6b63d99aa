import type { Cluster } from '../../cluster-file/cluster.js';
import type { Observation } from '../../model/observation.js';
import {
  DECIDED_FIELDS,
  ENDED_FIELDS,
  OBSERVATION_FIELDS,
  OBSERVED_FIELDS,
  PLANNED_FIELDS,
  REPEATED_FIELDS,
  STARTED_FIELDS,
} from '../../privacy/fields/events.js';
import { withKnownProbeFields } from '../../privacy/fields/probes.js';
import { forExport } from '../../privacy/fields/rules.js';
import { mapTexts, textsIn } from '../../privacy/map-texts.js';
import type { RunEnded, RunRecord, RunStarted } from '../../record/events.js';
import { filteredAddresses, filteredCluster, keptClusterValues } from './filtered-cluster.js';
import { filteredOutcome } from './filtered-outcome.js';
import { namesIn, type WordFilter, wordFilter } from './word-filter.js';

/** `T`, in which `Field` may be any JSON, because every text in it is replaced. */
export type WithAnyJson<T, Field extends keyof T> = Omit<T, Field> & { readonly [Key in keyof Pick<T, Field>]: unknown };

/** The text of a built-in chat may end with the `prompt` that the user gave its route. This returns the part that this tool wrote. */
function withoutRoutePrompts(text: string, prompts: readonly string[]): string {
  let rest = text;
  for (const prompt of prompts) {
    if (rest.trimEnd().endsWith(prompt)) rest = rest.slice(0, rest.lastIndexOf(prompt));
  }
  return rest;
}

/**
 * Creates the word filter for the export of a record. Besides `words`, it allows the cluster's ids and the words in the requests
 * (`question`). This tool wrote those words, because the texts of specs have already been removed from the record.
 * @param words the allowlisted words, in lower case
 * @example The node `aisbf-3` and the SQL of a built-in check stay readable. An unknown name in a response becomes `x1`.
 */
export function filterFor({ started, observations }: RunRecord, words: ReadonlySet<string>): WordFilter {
  const routePrompts = started.cluster.routes.flatMap(({ expect }) => expect.prompt?.trim() || []);
  const requestTexts = observations.flatMap(({ question }) => textsIn(withKnownProbeFields(question)));
  const ownTexts = requestTexts.map((text) => withoutRoutePrompts(text, routePrompts));
  const allowedTexts = [...keptClusterValues(started.cluster), ...ownTexts];
  return wordFilter(words, new Set(allowedTexts.flatMap(namesIn)));
}

function startedEvent(started: RunStarted, filter: WordFilter): unknown {
  const event: WithAnyJson<RunStarted, 'cluster'> = started;
  return forExport(event, STARTED_FIELDS, { cluster: filteredCluster(started.cluster, filter) });
}

function observedEvent(original: Observation, filter: WordFilter): unknown {
  const observation: WithAnyJson<Observation, 'question'> = original;
  const filtered = forExport(observation, OBSERVATION_FIELDS, {
    question: mapTexts(withKnownProbeFields(original.question), filter.text),
    outcome: filteredOutcome(original.outcome, filter),
  });
  return forExport({ type: 'observed', observation }, OBSERVED_FIELDS, { observation: filtered });
}

function endedEvent(ended: RunEnded, cluster: Cluster, filter: WordFilter): unknown {
  return forExport(ended, ENDED_FIELDS, {
    // `certain` names the findings that stopped the run early.
    certain: ended.certain?.map(filter.text),
    // `left` and `joined` are the addresses that a DNS name lost and gained during the run.
    dnsChanges: ended.dnsChanges?.map(({ id, left, joined }) => ({
      id,
      left: filteredAddresses(cluster, id, left, filter),
      joined: filteredAddresses(cluster, id, joined, filter),
    })),
    problems: ended.problems?.map(filter.text),
  });
}

/**
 * Returns the events of a run for an export, one for each line of the file. `forExport` copies only the fields that its table marks as
 * safe, and takes a filtered replacement for each field with text.
 */
export function filteredEvents(record: RunRecord, filter: WordFilter): readonly unknown[] {
  const { started, decided, planned, observations, repeated = [], ended } = record;
  return [
    startedEvent(started, filter),
    ...(decided === undefined ? [] : [forExport(decided, DECIDED_FIELDS)]),
    ...(planned === undefined ? [] : [forExport(planned, PLANNED_FIELDS)]),
    ...observations.map((observation) => observedEvent(observation, filter)),
    ...repeated.map((event) => forExport(event, REPEATED_FIELDS)),
    ...(ended === undefined ? [] : [endedEvent(ended, started.cluster, filter)]),
  ];
}
