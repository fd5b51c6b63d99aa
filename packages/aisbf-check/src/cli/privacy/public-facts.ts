import { memoize, once } from 'es-toolkit';
import type { Cluster } from '../../cluster-file/cluster.js';
import { errorTextIn } from '../../contracts/error-message.js';
import { hasResponse, httpExchanges } from '../../contracts/exchange.js';
import { httpResponseOf } from '../../contracts/http-response.js';
import { interpretResponse } from '../../contracts/reading.js';
import { isReleasedWord } from '../../contracts/released-paths.js';
import type { Observation } from '../../model/observation.js';
import type { ProbeRequest } from '../../model/probe-request.js';
import type { RunRecord } from '../../record/events.js';
import { textsIn } from './map-texts.js';

export const TEXT_REMOVED = '[text removed]';

/** What a run knows without the requests and responses of specs. */
export interface PublicFacts {
  /** True for the step of a spec, a chat with the prompt of a route, and any chat that received the reply to one of those. */
  isPrivate(observation: Observation): boolean;
  /** True for a name from the cluster file, a route or provider that the run called, or a name that a node listed. */
  isName(text: string): boolean;
  /** True if a built-in request received the same body, error message or header line. */
  wasReceived(text: string): boolean;
  /** Numbers texts in the order in which they are first seen, because the diagnosis compares them. */
  numberOf(text: string): number;
}

export const isUsersRequest = (request: ProbeRequest, { routes }: Cluster): boolean =>
  request.step !== undefined ||
  (request.kind === 'http' &&
    request.chat !== undefined &&
    routes.some(({ expect: { prompt } }) => prompt !== undefined && textsIn(request.body).some((text) => text.includes(prompt.trim()))));

export const headerLine = (name: string, value: string): string => `${name}: ${value}`;

function namesIn({ name, environment, nodes, identities, routes, neighbours, dashboards = [], specs = [] }: Cluster): readonly string[] {
  const steps = specs.flatMap((spec) => [...spec.steps, ...spec.cleanup]);
  const models = [...routes.map(({ model }) => model), ...steps.flatMap(({ action }) => (action.kind === 'chat' ? action.model : []))];
  return [
    ...[name, environment, 'balancer'],
    ...[...nodes, ...identities, ...routes, ...dashboards].map(({ id }) => id),
    ...[...identities, ...dashboards].flatMap((caller) => ('username' in caller ? (caller.username ?? []) : [])),
    ...neighbours.map((neighbour) => neighbour.name),
    ...specs.flatMap((spec) => [spec.name, spec.file]),
    ...steps.flatMap(({ expect }) => expect.flatMap((expected) => ('providers' in expected ? expected.providers : []))),
    ...models.flatMap((model) => [model, model.replace(':', '/'), model.replace(/^[^/:]*[/:]/, ''), ...model.split(/[/:]/)]),
  ];
}

function replyIn({ question, outcome }: Observation): readonly string[] {
  if (question.kind !== 'http' || question.chat === undefined) return [];
  const { code, completionId, text } = interpretResponse(question, outcome).meaning;
  return code === 'completed' ? [completionId, text].flatMap((part) => part || []) : [];
}

function receivedTexts(observations: readonly Observation[]): readonly string[] {
  const responses = httpExchanges(observations).filter(hasResponse);
  return [
    ...observations.flatMap(({ outcome }) => (outcome.kind === 'unanswered' ? outcome.message : [])),
    ...responses.flatMap(({ http }) => [http.body, ...Object.entries(http.headers).map(([name, value]) => headerLine(name, value))]),
    ...responses.filter(({ request, http }) => request.chat !== undefined || http.status >= 300).map(({ reading }) => errorTextIn(reading)),
  ];
}

export function publicFactsOf(record: RunRecord): PublicFacts {
  const runs = record.merged?.parts ?? [record];
  const clusters = runs.map(({ started }) => started.cluster);
  const isUsers = ({ question }: Observation): boolean => clusters.some((cluster) => isUsersRequest(question, cluster));
  const all = runs.flatMap(({ observations }) => observations);
  const privateReplies = new Set(all.filter(isUsers).flatMap(replyIn));
  const isPrivate = (observation: Observation): boolean =>
    isUsers(observation) || replyIn(observation).some((part) => privateReplies.has(part));
  const builtIn = all.filter((observation) => !isPrivate(observation));
  const names = new Set([...clusters.flatMap(namesIn), ...all.flatMap(({ question }) => textsIn(question.factors))]);
  const received = once(() => new Set(receivedTexts(builtIn)));
  const listings = once(() =>
    builtIn.flatMap((one) => (one.question.kind === 'http' && one.question.method === 'GET' ? (httpResponseOf(one)?.body ?? []) : [])),
  );
  const numbers = new Map<string, number>();
  return {
    isPrivate,
    isName: memoize((text: string) => names.has(text) || listings().some((body) => body.includes(JSON.stringify(text)))),
    wasReceived: (text) => received().has(text),
    numberOf(text) {
      const number = numbers.get(text) ?? numbers.size + 1;
      numbers.set(text, number);
      return number;
    },
  };
}

export const nameOrRemoved = (text: string, facts: PublicFacts): string => (facts.isName(text) ? text : TEXT_REMOVED);

export const isPublicSegment = (segment: string, facts: PublicFacts): boolean =>
  segment === '' || isReleasedWord(segment) || facts.isName(segment);
