import { mapValues, omit, pick } from 'es-toolkit';
import type { Cluster, Route } from '../../cluster-file/cluster.js';
import type { Observation } from '../../model/observation.js';
import type { ProbeRequest } from '../../model/probe-request.js';
import { redactedAs } from '../../model/redacted.js';
import { mapSourceLines } from '../../model/source-lines.js';
import type { Action, SourceLocation, Spec, SpecStep } from '../../model/spec.js';
import type { RunRecord } from '../../record/events.js';
import { isUsersRequest, type PublicFacts } from './public-facts.js';
import { listedChat, listedPath, listedRequest, REMOVED_PART } from './shareable-request.js';
import { listedOutcome } from './shareable-response.js';

export const LISTED_WARNING = 'this line may not test what you mean; the report of the run says why';

function listedAction(action: Action, facts: PublicFacts): Action {
  const marker = redactedAs(`text${facts.numberOf(JSON.stringify(action))}`);
  switch (action.kind) {
    case 'chat':
      return {
        ...pick(action, ['kind', 'model', 'allowsCache', 'forceStream', 'isModelLogged']),
        fields: listedChat(action.fields, facts),
        ...(action.path !== undefined && { path: listedPath(action.path, facts), headers: { 'x-removed': marker } }),
      };
    case 'request':
      return { kind: 'request', method: action.method, path: listedPath(action.path, facts), headers: { 'x-removed': marker } };
    case 'sql':
      return { kind: 'sql', statement: marker };
    case 'redis':
      return { kind: 'redis', command: action.command, key: marker };
  }
}

function listedSpec(spec: Spec, facts: PublicFacts): Spec {
  const listedStep = (step: SpecStep): SpecStep => ({ ...step, action: listedAction(step.action, facts) });
  const warnings = spec.warnings?.map((warning) => ({ ...warning, message: LISTED_WARNING }));
  const listed = { ...spec, steps: spec.steps.map(listedStep), cleanup: spec.cleanup.map(listedStep), ...(warnings && { warnings }) };
  return mapSourceLines(listed, () => '');
}

const withoutLine = (at: SourceLocation): SourceLocation => ({ ...at, text: '' });

function listedCluster(cluster: Cluster, facts: PublicFacts): Cluster {
  const { specs, shortForms } = cluster;
  return {
    ...cluster,
    ...(specs && { specs: specs.map((spec) => listedSpec(spec, facts)) }),
    ...(shortForms && {
      shortForms: shortForms.map((form) => ({ ...form, at: withoutLine(form.at), keys: mapValues(form.keys, withoutLine) })),
    }),
  };
}

const withoutPrompt = (route: Route): Route =>
  route.expect.prompt === undefined ? route : { ...route, expect: { ...route.expect, prompt: REMOVED_PART } };

/** Checks need the prompts of routes to find their chats in the record, so this is a step of its own. */
export const withoutRoutePrompts = (cluster: Cluster): Cluster => ({ ...cluster, routes: cluster.routes.map(withoutPrompt) });

function withListedStimuli(question: ProbeRequest, cluster: Cluster, facts: PublicFacts): ProbeRequest {
  if (question.kind !== 'bracket') return question;
  const stimuli = question.stimuli.map((request) => (isUsersRequest(request, cluster) ? listedRequest(request, facts) : request));
  return { ...question, stimuli: stimuli.filter((request) => request.kind === 'http') };
}

function listedObservation(observation: Observation, cluster: Cluster, facts: PublicFacts): Observation {
  const { question, outcome } = observation;
  if (!facts.isPrivate(observation)) return { ...observation, question: withListedStimuli(question, cluster, facts) };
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
    question: isUsersRequest(question, cluster) ? listedRequest(question, facts) : question,
    outcome: listedOutcome(question, outcome, facts),
  };
}

/** Returns a record that has only listed fields of the users' requests and of their responses. */
export function listedRecord(record: RunRecord, facts: PublicFacts): RunRecord {
  const { started, observations, ended, merged } = record;
  // A problem may quote the request of a cleanup step.
  const problems = ended?.problems?.map(() => 'The run had a problem, which its log and its report files describe.');
  return {
    ...omit(record, ['judged']),
    started: { ...started, cluster: listedCluster(started.cluster, facts) },
    observations: observations.map((observation) => listedObservation(observation, started.cluster, facts)),
    ...(ended && problems && { ended: { ...ended, problems } }),
    ...(merged && { merged: { ...merged, parts: merged.parts.map((part) => listedRecord(part, facts)) } }),
  };
}
