import { pick } from 'es-toolkit';
import type { Cluster } from '../cluster-file/cluster.js';
import type { Observation } from '../model/observation.js';
import type { ProbeRequest } from '../model/probe-request.js';
import type { RunEnded, RunRecord } from '../record/events.js';
import { DECIDED_FIELDS, ENDED_FIELDS, OBSERVATION_FIELDS, PLANNED_FIELDS, REPEATED_FIELDS, STARTED_FIELDS } from './fields/events.js';
import { withKnownOutcomeFields } from './fields/outcomes.js';
import { withKnownProbeFields } from './fields/probes.js';
import { forService, withoutUnknownFields } from './fields/rules.js';
import { isUsersRequest, type PublicFacts } from './public-facts.js';
import { shareableCluster } from './shareable-cluster.js';
import { shareableRequest } from './shareable-request.js';
import { shareableOutcome } from './shareable-response.js';

// `forService` applies the rules of a table to the fields of an object. The `withKnown…` functions and `withoutUnknownFields` remove only
// the fields that no table lists, which a later version of this tool may have recorded.

/** A probe (request) that a user wrote loses its content. One that this tool wrote stays, except for the users' chats within it. */
function shareableProbe(probe: ProbeRequest, cluster: Cluster, facts: PublicFacts): ProbeRequest {
  if (isUsersRequest(probe, cluster)) return shareableRequest(probe, facts);
  if (probe.kind !== 'bracket') return withKnownProbeFields(probe);
  // A bracket reads a store before and after some HTTP requests, its `stimuli`. One of those may be a chat with the prompt of a route.
  const stimuli = probe.stimuli.map((request) => shareableProbe(request, cluster, facts));
  // All stimuli are HTTP requests, so the filter only narrows the type.
  return withKnownProbeFields({ ...probe, stimuli: stimuli.filter((request) => request.kind === 'http') });
}

/** An observation is one probe (`question`) with its outcome. The outcome loses its texts if it may quote a user's probe. */
function shareableObservation(observation: Observation, cluster: Cluster, facts: PublicFacts): Observation {
  const question = shareableProbe(observation.question, cluster, facts);
  if (facts.isPrivate(observation)) {
    const outcome = shareableOutcome(observation.question, observation.outcome, facts);
    return forService(observation, OBSERVATION_FIELDS, { question, outcome });
  }
  return { ...withoutUnknownFields(observation, OBSERVATION_FIELDS), question, outcome: withKnownOutcomeFields(observation.outcome) };
}

function shareableEnd(ended: RunEnded): RunEnded {
  // `problems` holds the run's own error messages, which may quote the request of a spec's cleanup step.
  const problems = ended.problems?.map(() => 'The run had a problem, which its log and its report files describe.');
  return forService(ended, ENDED_FIELDS, { problems });
}

/**
 * Returns a copy of a run record without the texts of the users' requests and of their responses. Reports for another service, such as
 * Slack, are written from this copy. Stored results (`judged`) are left out, because they may quote a response.
 * @example The chat of a spec keeps its model, status and duration. Its answer `No, Erika` becomes, say, `[text 4 removed]`.
 */
export function shareableRecord(record: RunRecord, facts: PublicFacts): RunRecord {
  const { started, decided, planned, observations, repeated, ended, merged } = record;
  return {
    ...pick(record, ['path']),
    started: forService(started, STARTED_FIELDS, { cluster: shareableCluster(started.cluster, facts) }),
    ...(decided && { decided: forService(decided, DECIDED_FIELDS) }),
    ...(planned && { planned: forService(planned, PLANNED_FIELDS) }),
    // The events of a command hold its requests whole.
    observations: observations
      .filter(({ question }) => question.kind !== 'command')
      .map((observation) => shareableObservation(observation, started.cluster, facts)),
    ...(repeated && { repeated: repeated.map((event) => forService(event, REPEATED_FIELDS)) }),
    ...(ended && { ended: shareableEnd(ended) }),
    ...(merged && { merged: { by: merged.by, parts: merged.parts.map((part) => shareableRecord(part, facts)) } }),
  };
}
