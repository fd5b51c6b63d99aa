import { mapValues, pick } from 'es-toolkit';
import type { Cluster } from '../../cluster-file/cluster.js';
import type { Observation } from '../../model/observation.js';
import type { ProbeRequest } from '../../model/probe-request.js';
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
import type { Planned, RunEnded, RunRecord, RunStarted } from '../../record/events.js';
import { builtInRequests, isBuiltIn } from './built-in-requests.js';
import { filteredValue } from './filtered-body.js';
import { filteredAddresses, filteredCluster, keptClusterValues } from './filtered-cluster.js';
import { filteredOutcome } from './filtered-outcome.js';
import { namesIn, type WordFilter, wordFilter } from './word-filter.js';

/** `T`, in which `Field` may be any JSON, because every text in it is replaced. */
export type WithAnyJson<T, Field extends keyof T> = Omit<T, Field> & { readonly [Key in keyof Pick<T, Field>]: unknown };

/** Replaces each message that has the `prompt` of a route, and maps the other texts of a request. */
function mapRequest(request: ProbeRequest, cluster: Cluster, mapText: Pick<WordFilter, 'text' | 'whole'>): unknown {
  const prompts = cluster.routes.flatMap(({ expect }) => expect.prompt?.trim() || []);
  return mapTexts(withKnownProbeFields(request), (text, key) => {
    const isUsersMessage = key === 'content' && prompts.some((prompt) => text.includes(prompt));
    return isUsersMessage ? mapText.whole(text) : mapText.text(text);
  });
}

function allowedTextsOf(run: RunRecord): readonly string[] {
  const { cluster } = run.started;
  const requests = [...builtInRequests(run)].map((request) => mapRequest(request, cluster, { text: (text) => text, whole: () => '' }));
  return [...keptClusterValues(cluster), ...textsIn(requests)];
}

/**
 * Creates the word filter for the export of a record. Besides `words`, it allows the cluster's ids and the words in the requests
 * of built-in checks. This tool wrote those words, because the texts of specs have already been removed from the record.
 * @param words the allowlisted words, in lower case
 * @example The node `aisbf-3` and the SQL of a built-in check stay readable. An unknown name in a response becomes `x1`.
 */
export function filterFor(record: RunRecord, words: ReadonlySet<string>): WordFilter {
  const allowedTexts = (record.merged?.parts ?? [record]).flatMap(allowedTextsOf);
  return wordFilter(words, new Set(allowedTexts.flatMap(namesIn)));
}

function startedEvent(started: RunStarted, filter: WordFilter): unknown {
  const event: WithAnyJson<RunStarted, 'cluster'> = started;
  return forExport(event, STARTED_FIELDS, { cluster: filteredCluster(started.cluster, filter) });
}

function plannedEvent(planned: Planned, filter: WordFilter): unknown {
  const notApplicable = planned.notApplicable.map((check) => (isBuiltIn(check) ? check : { ...check, why: filter.text(check.why) }));
  return forExport(planned, PLANNED_FIELDS, { notApplicable });
}

function filteredRequest(request: ProbeRequest, run: RunRecord, filter: WordFilter): unknown {
  const filtered = mapRequest(request, run.started.cluster, filter);
  if (request.kind !== 'http' || builtInRequests(run).has(request)) return filtered;
  // In what a custom check sends, the property names may be private too.
  const content = mapValues(pick(request, ['headers', 'form', 'body']), (value) => filteredValue(value, filter));
  return Object.assign({}, filtered, content);
}

function observedEvent(original: Observation, run: RunRecord, filter: WordFilter): unknown {
  const observation: WithAnyJson<Observation, 'question'> = original;
  const filtered = forExport(observation, OBSERVATION_FIELDS, {
    question: filteredRequest(original.question, run, filter),
    outcome: filteredOutcome(original.outcome, filter),
  });
  return forExport({ type: 'observed', observation }, OBSERVED_FIELDS, { observation: filtered });
}

function endedEvent(ended: RunEnded, cluster: Cluster, filter: WordFilter): unknown {
  return forExport(ended, ENDED_FIELDS, {
    interrupted: ended.interrupted && filter.text(ended.interrupted),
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
    ...(planned === undefined ? [] : [plannedEvent(planned, filter)]),
    ...observations.map((observation) => observedEvent(observation, record, filter)),
    ...repeated.map((event) => forExport(event, REPEATED_FIELDS)),
    ...(ended === undefined ? [] : [endedEvent(ended, started.cluster, filter)]),
  ];
}
