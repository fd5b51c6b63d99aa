import { memoize, once } from 'es-toolkit';
import type { Cluster } from '../cluster-file/cluster.js';
import { errorTextIn } from '../contracts/error-message.js';
import { hasResponse, httpExchanges } from '../contracts/exchange.js';
import { httpResponseOf } from '../contracts/http-response.js';
import { interpretResponse } from '../contracts/reading.js';
import { nameInTitle } from '../diagnose/specs/spec-claims.js';
import type { Observation } from '../model/observation.js';
import type { ProbeRequest } from '../model/probe-request.js';
import type { Spec } from '../model/spec.js';
import type { RunRecord } from '../record/events.js';
import { textsIn } from './map-texts.js';

export const TEXT_REMOVED = '[text removed]';

/**
 * Tells which texts of a run another service may get. A request that a user wrote may hold a customer's data, and so may its response.
 * A text is public if the run also knows it from elsewhere: from the cluster file, or from a request that this tool wrote (a built-in one).
 */
export interface PublicFacts {
  /** True for a request that a user wrote, and for any other chat that received the reply to such a request. */
  isPrivate(observation: Observation): boolean;
  /** True for a name from the cluster file, a route or provider that the run called, or a string in the response to a built-in GET. */
  isPublicName(text: string): boolean;
  /** True if a built-in request received the same body, error message or header line. */
  wasReceived(text: string): boolean;
  /** Returns a number that stands for a private text: 1 for the first text, 2 for the next one. Equal texts get equal numbers. */
  numberOf(text: string): number;
}

/**
 * Decides whether a user wrote the content of a request: it is the step of a spec, or a chat with the `prompt` of a route.
 * @example With `expect: { prompt: I am Erika }` on a route, it is true for every chat whose body contains `I am Erika`.
 */
export function isUsersRequest(request: ProbeRequest, { routes }: Cluster): boolean {
  if (request.step !== undefined) return true;
  if (request.kind !== 'http' || request.chat === undefined) return false;
  const prompts = routes.flatMap(({ expect }) => expect.prompt?.trim() ?? []);
  const isSent = (prompt: string): boolean => textsIn(request.body).some((text) => text.includes(prompt));
  return prompts.some(isSent);
}

export const headerLine = (name: string, value: string): string => `${name}: ${value}`;

const MODEL_SEPARATOR = /[/:]/;
const MODEL_PREFIX = /^[^/:]*[/:]/;

/**
 * Returns the forms in which a node may quote a model.
 * @example `rotation:quick` gives `rotation:quick`, `rotation/quick`, `rotation` and `quick`.
 */
function spellingsOf(model: string): readonly string[] {
  return [model, model.replace(':', '/'), model.replace(MODEL_PREFIX, ''), ...model.split(MODEL_SEPARATOR)];
}

/** Returns the name and file of a spec, the models that it calls, and the providers that it expects. */
function namesInSpec(spec: Spec): readonly string[] {
  const steps = [...spec.steps, ...spec.cleanup];
  const models = steps.flatMap(({ action }) => (action.kind === 'chat' ? action.model : []));
  const expectations = steps.flatMap(({ expect }) => expect);
  const providers = expectations.flatMap((expected) => ('providers' in expected ? expected.providers : []));
  return [spec.name, nameInTitle(spec.name), spec.file, ...providers, ...models.flatMap(spellingsOf)];
}

function namesInCluster(cluster: Cluster): readonly string[] {
  const { name, environment, nodes, identities, routes, neighbours, dashboards = [], specs = [] } = cluster;
  const ids = [...nodes, ...identities, ...routes, ...dashboards].map(({ id }) => id);
  const usernames = [...identities, ...dashboards].flatMap(({ username }) => username ?? []);
  // A neighbour is another environment, such as `staging`, that uses the same MySQL or Redis.
  const neighbourNames = neighbours.map((neighbour) => neighbour.name);
  const models = routes.flatMap(({ model }) => spellingsOf(model));
  return [name, environment, 'balancer', ...ids, ...usernames, ...neighbourNames, ...models, ...specs.flatMap(namesInSpec)];
}

/** Returns the id and the text of a completed chat's reply, unless they are empty. Either shows that another chat got the same reply. */
function replyIdentifiers({ question: request, outcome }: Observation): readonly string[] {
  if (request.kind !== 'http' || request.chat === undefined) return [];
  const { code, completionId, text } = interpretResponse(request, outcome).meaning;
  if (code !== 'completed') return [];
  return [completionId, text].flatMap((identifier) => identifier || []);
}

/** Returns every body, header line and error message that these requests received. */
function receivedTexts(observations: readonly Observation[]): readonly string[] {
  const texts = observations.flatMap(({ outcome }) => (outcome.kind === 'unanswered' ? outcome.message : []));
  for (const { request, http, reading } of httpExchanges(observations).filter(hasResponse)) {
    const headerLines = Object.entries(http.headers).map(([name, value]) => headerLine(name, value));
    texts.push(http.body, ...headerLines);
    // A node may report the failure of a chat with status 200.
    const mayHoldError = request.chat !== undefined || http.status >= 300;
    if (mayHoldError) texts.push(errorTextIn(reading));
  }
  return texts;
}

function bodyOfGet(observation: Observation): string | undefined {
  const { question: request } = observation;
  return request.kind === 'http' && request.method === 'GET' ? httpResponseOf(observation)?.body : undefined;
}

export function publicFactsOf(record: RunRecord): PublicFacts {
  // A record may have been merged from several runs, each with its own cluster file.
  const runs = record.merged?.parts ?? [record];
  const clusters = runs.map(({ started }) => started.cluster);
  const observations = runs.flatMap((run) => run.observations);

  // An observation is one request (`question`) with its outcome.
  const isWrittenByUser = ({ question }: Observation): boolean => clusters.some((cluster) => isUsersRequest(question, cluster));
  const privateReplies = new Set(observations.filter(isWrittenByUser).flatMap(replyIdentifiers));
  // A faulty cache or balancer may answer a built-in chat with a reply that was meant for a user's chat.
  const gotPrivateReply = (observation: Observation): boolean => replyIdentifiers(observation).some((id) => privateReplies.has(id));
  const isPrivate = (observation: Observation): boolean => isWrittenByUser(observation) || gotPrivateReply(observation);
  const nonPrivate = observations.filter((observation) => !isPrivate(observation));

  // `factors` holds the names of a request's node, identity, route and providers.
  const calledNames = observations.flatMap(({ question }) => textsIn(question.factors));
  const names = new Set([...clusters.flatMap(namesInCluster), ...calledNames]);
  // The responses to built-in GET requests include the lists of providers and models.
  const getBodies = once(() => nonPrivate.flatMap((observation) => bodyOfGet(observation) ?? []));
  const isStringInGetBody = (text: string): boolean => getBodies().some((body) => body.includes(JSON.stringify(text)));
  const received = once(() => new Set(receivedTexts(nonPrivate)));
  const numbers = new Map<string, number>();
  return {
    isPrivate,
    isPublicName: memoize((text: string) => names.has(text) || isStringInGetBody(text)),
    wasReceived: (text) => received().has(text),
    numberOf(text) {
      const number = numbers.get(text) ?? numbers.size + 1;
      numbers.set(text, number);
      return number;
    },
  };
}

export const nameOrRemoved = (text: string, facts: PublicFacts): string => (facts.isPublicName(text) ? text : TEXT_REMOVED);
