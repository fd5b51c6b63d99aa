import { mapValues, omit, pick } from 'es-toolkit';
import type { Cluster, Route } from '../../cluster-file/cluster.js';
import type { Observation } from '../../model/observation.js';
import type { ProbeRequest } from '../../model/probe-request.js';
import { redactedAs } from '../../model/redacted.js';
import { mapSourceLines } from '../../model/source-lines.js';
import type { Action, SourceLocation, Spec, SpecStep } from '../../model/spec.js';
import type { RunRecord } from '../../record/events.js';
import { isUsersRequest, type PublicFacts } from './public-facts.js';
import { REMOVED_PART, shareableChat, shareablePath, shareableRequest } from './shareable-request.js';
import { shareableOutcome } from './shareable-response.js';

export const SHAREABLE_WARNING = 'this line may not test what you mean; the report of the run says why';

function shareableAction(action: Action, facts: PublicFacts): Action {
  const marker = redactedAs(`text${facts.numberOf(JSON.stringify(action))}`);
  switch (action.kind) {
    case 'chat':
      return {
        ...pick(action, ['kind', 'model', 'allowsCache', 'forceStream', 'isModelLogged']),
        fields: shareableChat(action.fields, facts),
        ...(action.path !== undefined && { path: shareablePath(action.path, facts), headers: { 'x-removed': marker } }),
      };
    case 'request':
      return { kind: 'request', method: action.method, path: shareablePath(action.path, facts), headers: { 'x-removed': marker } };
    case 'sql':
      return { kind: 'sql', statement: marker };
    case 'redis':
      return { kind: 'redis', command: action.command, key: marker };
  }
}

function shareableSpec(spec: Spec, facts: PublicFacts): Spec {
  const shareableStep = (step: SpecStep): SpecStep => ({ ...step, action: shareableAction(step.action, facts) });
  const warnings = spec.warnings?.map((warning) => ({ ...warning, message: SHAREABLE_WARNING }));
  const shareable = {
    ...spec,
    steps: spec.steps.map(shareableStep),
    cleanup: spec.cleanup.map(shareableStep),
    ...(warnings && { warnings }),
  };
  return mapSourceLines(shareable, () => '');
}

const withoutLine = (at: SourceLocation): SourceLocation => ({ ...at, text: '' });

function shareableCluster(cluster: Cluster, facts: PublicFacts): Cluster {
  const { specs, shortForms } = cluster;
  return {
    ...cluster,
    ...(specs && { specs: specs.map((spec) => shareableSpec(spec, facts)) }),
    ...(shortForms && {
      shortForms: shortForms.map((form) => ({ ...form, at: withoutLine(form.at), keys: mapValues(form.keys, withoutLine) })),
    }),
  };
}

const withoutPrompt = (route: Route): Route =>
  route.expect.prompt === undefined ? route : { ...route, expect: { ...route.expect, prompt: REMOVED_PART } };

/** Checks need the prompts of routes to find their chats in the record, so this is a step of its own. */
export const withoutRoutePrompts = (cluster: Cluster): Cluster => ({ ...cluster, routes: cluster.routes.map(withoutPrompt) });

function withShareableStimuli(question: ProbeRequest, cluster: Cluster, facts: PublicFacts): ProbeRequest {
  if (question.kind !== 'bracket') return question;
  const stimuli = question.stimuli.map((request) => (isUsersRequest(request, cluster) ? shareableRequest(request, facts) : request));
  return { ...question, stimuli: stimuli.filter((request) => request.kind === 'http') };
}

function shareableObservation(observation: Observation, cluster: Cluster, facts: PublicFacts): Observation {
  const { question, outcome } = observation;
  if (!facts.isPrivate(observation)) return { ...observation, question: withShareableStimuli(question, cluster, facts) };
  return {
    ...pick(observation, [
      'attempt',
      'round',
      'traceparent',
      'waited',
      'admission',
      'sideProbe',
      'isRepeatAlone',
      'at',
      'atMs',
      'durationMs',
    ]),
    question: isUsersRequest(question, cluster) ? shareableRequest(question, facts) : question,
    outcome: shareableOutcome(question, outcome, facts),
  };
}

/** Returns a record that has only shareable fields of the users' requests and of their responses. */
export function shareableRecord(record: RunRecord, facts: PublicFacts): RunRecord {
  const { started, observations, ended, merged } = record;
  // A problem may quote the request of a cleanup step.
  const problems = ended?.problems?.map(() => 'The run had a problem, which its log and its report files describe.');
  return {
    ...omit(record, ['judged']),
    started: { ...started, cluster: shareableCluster(started.cluster, facts) },
    observations: observations.map((observation) => shareableObservation(observation, started.cluster, facts)),
    ...(ended && problems && { ended: { ...ended, problems } }),
    ...(merged && { merged: { ...merged, parts: merged.parts.map((part) => shareableRecord(part, facts)) } }),
  };
}
