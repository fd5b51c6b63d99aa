import type { Observation, RunView } from 'aisbf-check';
import { type ExpectedResponse, MARKER_IN_JSON, parseModel } from 'aisbf-check/runs';
import { mapValues, sortBy } from 'es-toolkit';
import { readCompletion } from 'fake-aisbf/upstreams';
import { z } from 'zod';
import { hasTrait } from '../../../team-files/cluster-file/assertion-traits.js';
import { expectedResponses, promptOf } from '../../../team-files/cluster-file/expected-responses.js';
import { type Assertion, modelCallsInSpecs, type Spec } from '../../../team-files/cluster-file/spec-calls.js';
import { unscriptedExpectations } from '../../../team-files/cluster-file/unscripted.js';
import { httpResponseOf } from '../recorded-response.js';
import { isSpecCase, failsSometimes, type JudgedCase, needsRun, specFailureOf } from '../spec-failures.js';
import { whyNotRunnable } from '../written-spec.js';
import { cacheBypass } from './plain-client.js';

/** The one request of a spec, as the record has it. It stands for the user's application. */
export interface ApplicationRequest {
  readonly spec: string;
  /** A request without a token has no identity. */
  readonly identity: string | undefined;
  readonly method: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  /** Each request replaces the cache marker in it with one of its own. */
  readonly json?: unknown;
  readonly text?: string | undefined;
  readonly expected: ExpectedResponse;
  readonly timeoutMs: number;
  /** After this many requests through one node, each member of the route and each recorded attempt has had its turn. */
  readonly chatsPerRound?: number;
  /** The status with which the spec failed, if it got a response. */
  readonly recordedStatus?: number | undefined;
}

type HttpRequest = Extract<Observation['question'], { kind: 'http' }>;

const MIN_TIMEOUT_MS = 10_000;

const hasFailed = ({ verdict }: JudgedCase): boolean => verdict.status === 'fail';

/** A spec that the user did not permit says nothing about the cluster. */
const wasWithheld = ({ verdict }: JudgedCase): boolean => verdict.code === 'withheld' && verdict.data.because !== 'effect-not-allowed';

const isOneRequest = (spec: Spec): boolean =>
  spec.steps.length === 1 && ['chat', 'request'].includes(spec.steps[0]?.action.kind ?? '') && whyNotRunnable(spec) === undefined;

/** Leaves out what any lab may fail, because it has no model and none of the cluster's data, unless the record failed on it. */
function expectationsOf(view: RunView, spec: Spec, failed: readonly Assertion[]): ExpectedResponse['expect'] {
  const cluster = { ...view.ctx.cluster, routes: [], specs: [spec] };
  const unscripted = unscriptedExpectations(cluster, expectedResponses(cluster));
  const mayFailInAnyLab = (assertion: Assertion): boolean =>
    hasTrait(assertion, 'model-output')
      ? unscripted.some(({ line, column }) => line === assertion.at.line && column === assertion.at.column)
      : ['json', 'body', 'header', 'schema'].includes(assertion.kind);
  return (spec.steps[0]?.expect ?? [])
    .filter((assertion) => !needsRun(assertion) && (failed.includes(assertion) || !mayFailInAnyLab(assertion)))
    .map(({ at: _at, ...expected }) => expected);
}

const chatSchema = z.looseObject({ messages: z.array(z.looseObject({ role: z.unknown(), content: z.unknown() })) });

/** The record has no cache marker for a spec with `cache: allow`. */
function withCacheMarker(body: unknown): unknown {
  const chat = chatSchema.safeParse(body).data;
  const last = chat?.messages.findLast(({ role }) => role === 'user');
  if (chat === undefined || last === undefined || MARKER_IN_JSON.test(JSON.stringify(body))) return body;
  const { content } = last;
  if (!Array.isArray(content) && (typeof content !== 'string' || content.trim() === '')) return body;
  const marked = Array.isArray(content) ? [...content, { type: 'text', text: `.${cacheBypass()}` }] : content + cacheBypass();
  return { ...chat, messages: chat.messages.map((message) => (message === last ? { ...message, content: marked } : message)) };
}

function contentOf({ body, form, rawBody, headers, chat }: HttpRequest, usesCache: boolean) {
  if (body !== undefined) {
    const json = chat === undefined || usesCache ? body : withCacheMarker(body);
    return { headers: { 'content-type': 'application/json', ...headers }, json };
  }
  if (form !== undefined) {
    const text = new URLSearchParams(mapValues(form, String)).toString();
    return { headers: { 'content-type': 'application/x-www-form-urlencoded', ...headers }, text };
  }
  return { headers: { ...headers }, text: rawBody?.filter((part) => typeof part === 'string').join('') };
}

function chatKindOf({ chat, body }: HttpRequest): ExpectedResponse['chat'] {
  if (chat === undefined || chat.isOtherInference === true) return undefined;
  return z.object({ stream: z.literal(true) }).safeParse(body).success ? 'stream' : 'plain';
}

/** A test may have failed on a chat that went directly to a member, with another token. An application calls the spec's route. */
function chatThroughRoute({ record }: RunView, spec: Spec, { cell }: JudgedCase): HttpRequest | undefined {
  const [call] = modelCallsInSpecs([spec]);
  if (call === undefined) return undefined;
  const chats = record.observations.flatMap((observation) => {
    const { question: request } = observation;
    if (request.kind !== 'http' || request.step === undefined || request.step.markedChat !== undefined) return [];
    const { model, text } = readCompletion(request.body);
    const isOfRoute = (parseModel(request.chat?.declared?.route ?? model)?.id ?? model) === parseModel(call.model)?.id;
    const isOfSpec = isOfRoute && request.testsMember !== true && text.includes(promptOf(call.messages));
    return isOfSpec ? { request, status: httpResponseOf(observation)?.status } : [];
  });
  // Two specs may share a prompt and a route, and the runner tries several names for a model.
  const callId = `spec ${spec.name} as ${spec.steps[0]?.as ?? cell.identity}`;
  return sortBy(chats, [({ request }) => Number(request.chat?.declared?.call !== callId), ({ status }) => Number(status !== 200)])[0]
    ?.request;
}

function requestOf(view: RunView, spec: Spec, tests: readonly JudgedCase[], usesCache: boolean): ApplicationRequest | undefined {
  const observationOf = ({ verdict }: JudgedCase) => view.seen.get(verdict.evidence[0] ?? '');
  const test = tests.find(hasFailed) ?? tests.find((one) => wasWithheld(one) && observationOf(one) !== undefined);
  if (test === undefined) return undefined;
  // The runner tries several names for a model, so a withheld request may not be the one that nodes accept.
  const passed = tests.find(({ cell, verdict }) => verdict.status === 'pass' && cell.identity === test.cell.identity);
  const observation = observationOf(hasFailed(test) ? test : (passed ?? test));
  const decisive = observation?.question;
  const sent = decisive?.kind === 'http' && decisive.testsMember ? chatThroughRoute(view, spec, test) : decisive;
  const failed = tests.flatMap((one) => specFailureOf(view, one)?.assertion ?? []);
  // A dashboard's session needs a login first.
  if (observation === undefined || sent?.kind !== 'http' || sent.jar !== undefined) return undefined;
  // The path is appended to the lab's address, and with another first character it could name another host.
  if (!sent.path.startsWith('/')) return undefined;
  if (failed.length > 0 && failed.every(needsRun)) return undefined;
  const response = httpResponseOf(observation);
  return {
    spec: spec.name,
    identity: sent.bearer.kind === 'identity' ? sent.bearer.id : undefined,
    method: sent.method,
    path: sent.path,
    ...contentOf(sent, usesCache),
    expected: { chat: chatKindOf(sent), expect: expectationsOf(view, spec, failed) },
    timeoutMs: spec.steps[0]?.timeoutMs ?? Math.max(MIN_TIMEOUT_MS, response ? Math.round(2 * observation.durationMs) : 0),
    chatsPerRound: Math.max(1, ...tests.filter(failsSometimes).map(({ attempts }) => attempts?.of ?? 1)),
    recordedStatus: hasFailed(test) ? response?.status : undefined,
  };
}

export interface RequestChoices {
  /** The names of the specs that failed on an entry of the response cache. Bypassing the cache would hide that failure. */
  readonly failedOnCache: readonly string[];
  /** Leaves out a withheld spec that passed on another target. */
  readonly omitsPassed: boolean;
}

/** Returns the request of each spec that has only one and that failed or was withheld. Those that failed come first. */
export function applicationRequests(view: RunView, { failedOnCache, omitsPassed }: RequestChoices): readonly ApplicationRequest[] {
  const specCases = view.cells.filter(isSpecCase);
  const candidates = (view.ctx.cluster.specs ?? [])
    .filter(isOneRequest)
    .map((spec) => ({ spec, tests: specCases.filter(({ cell }) => cell.part === spec.name) }))
    .filter(({ tests }) => tests.some(hasFailed) || !(omitsPassed && tests.some(({ verdict }) => verdict.status === 'pass')));
  return sortBy(candidates, [({ tests }) => Number(!tests.some(hasFailed))]).flatMap(
    ({ spec, tests }) => requestOf(view, spec, tests, failedOnCache.includes(spec.name)) ?? [],
  );
}
