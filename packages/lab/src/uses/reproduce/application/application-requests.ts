import type { Observation, RunView } from 'aisbf-check/runs';
import { dryRunSpec, type ExpectedResponse, MARKER_IN_JSON, parseModel } from 'aisbf-check/runs';
import { isEqual, mapValues, omit, pick, pickBy, sortBy } from 'es-toolkit';
import { readCompletion } from 'fake-aisbf/upstreams';
import { z } from 'zod';
import { hasTrait } from '../../../team-files/cluster-file/assertion-traits.js';
import { expectedResponses, previewOf, promptOf } from '../../../team-files/cluster-file/expected-responses.js';
import { type Assertion, modelCallsInSpecs, type Spec, type Step } from '../../../team-files/cluster-file/spec-calls.js';
import { unscriptedExpectations } from '../../../team-files/cluster-file/unscripted.js';
import { httpResponseOf } from '../recorded-response.js';
import { failsSometimes, hasVariable, isSpecCase, type JudgedCase, needsRun, specFailureOf } from '../spec-failures.js';
import { whyNotRunnable } from '../written-spec.js';
import { cacheBypass } from './plain-client.js';

/** The request at which a spec failed, as the record has it. It stands for the user's application. */
export interface ApplicationRequest {
  readonly spec: string;
  /** The number of the step, if the spec has several. */
  readonly step?: number;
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

const chatSchema = z.looseObject({ messages: z.array(z.looseObject({ role: z.unknown(), content: z.unknown().optional() })) });
const fieldsSchema = z.looseObject({}).catch({});

const hasFailed = ({ result }: JudgedCase): boolean => result.status === 'fail';

/** A spec that the user did not permit says nothing about the cluster. */
const wasWithheld = ({ result }: JudgedCase): boolean => result.code === 'withheld' && result.data.because !== 'effect-not-allowed';

/** Returns the step at which a test ended. Steps share the expectations of their file's defaults, so the request may have to decide. */
function lastStepOf({ steps }: Spec, { result: { data } }: JudgedCase, sent: HttpRequest): Step | undefined {
  if (steps.length === 1) return steps[0];
  const located = steps.filter((step) =>
    [step, ...step.expect, ...step.captures].some(({ at }) => at.line === data.line && at.column === data.column),
  );
  const hasSent = ({ action }: Step): boolean => {
    if (action.kind !== 'chat') return action.kind === 'request' && action.method === sent.method && action.path === sent.path;
    const messages = [action.fields['messages']].flat();
    const { messages: sentMessages = [] } = chatSchema.safeParse(sent.body).data ?? {};
    return messages.length === sentMessages.length && readCompletion(sent.body).text.includes(promptOf(messages));
  };
  return located.length > 1 ? located.find(hasSent) : located[0];
}

/** A chat carries its whole conversation. Another request may need what an earlier step has created or captured. */
function standsAlone({ steps }: Spec, step: Step): boolean {
  const earlier = steps.slice(0, steps.indexOf(step));
  if (earlier.some(({ effect }) => effect === 'mutates')) return false;
  const { action } = step;
  const captured = earlier.flatMap(({ captures }) => captures);
  return captured.length === 0 || !hasVariable(action.kind === 'chat' ? omit(action, ['fields']) : action);
}

/** Fills the lab's replies into a later step. The recorded ones are the cluster's data, and the lab's providers do not expect them. */
function withLabReplies(view: RunView, spec: Spec, step: Step, sent: HttpRequest): { readonly step: Step; readonly sent: HttpRequest } {
  const index = spec.steps.indexOf(step);
  if (index === 0 || step.action.kind !== 'chat' || !hasVariable(step.action.fields)) return { step, sent };
  const script = expectedResponses({ ...view.ctx.cluster, routes: [], specs: [spec] });
  const filled = dryRunSpec(spec, (body) => previewOf(script, body))[index];
  const [recorded, made] = [sent.body, filled?.body].map((body) => fieldsSchema.parse(body));
  const withVariables = Object.keys(pickBy(step.action.fields, hasVariable));
  return { step: filled?.step ?? step, sent: { ...sent, body: { ...recorded, ...pick(made ?? {}, withVariables) } } };
}

/** Leaves out what any lab may fail, because it has no model and none of the cluster's data, unless the record failed on it. */
function expectationsOf(view: RunView, spec: Spec, step: Step, failed: readonly Assertion[]): ExpectedResponse['expect'] {
  const cluster = { ...view.ctx.cluster, routes: [], specs: [spec] };
  const unscripted = unscriptedExpectations(cluster, expectedResponses(cluster));
  const mayFailInAnyLab = (assertion: Assertion): boolean =>
    hasTrait(assertion, 'model-output')
      ? unscripted.some(({ line, column }) => line === assertion.at.line && column === assertion.at.column)
      : ['json', 'body', 'header', 'schema'].includes(assertion.kind);
  return step.expect
    .filter((assertion) => !needsRun(assertion) && (failed.includes(assertion) || !mayFailInAnyLab(assertion)))
    .map(({ at: _at, ...expected }) => expected);
}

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
function chatThroughRoute({ record }: RunView, spec: Spec, judged: JudgedCase, direct: HttpRequest): HttpRequest | undefined {
  const step = lastStepOf(spec, judged, direct);
  const call = modelCallsInSpecs([spec]).find(({ expect }) => expect === step?.expect);
  if (call === undefined) return undefined;
  const chats = record.observations.flatMap((observation) => {
    const { question: request } = observation;
    if (request.kind !== 'http' || request.step === undefined || request.step.markedChat !== undefined) return [];
    const { model, text, turn } = readCompletion(request.body);
    const isOfRoute = (parseModel(request.chat?.declared?.route ?? model)?.id ?? model) === parseModel(call.model)?.id;
    const isOfSpec =
      isOfRoute && request.testsMember !== true && turn === readCompletion(direct.body).turn && text.includes(promptOf(call.messages));
    return isOfSpec ? { request, status: httpResponseOf(observation)?.status } : [];
  });
  // Two specs may share a prompt and a route, and the runner tries several names for a model.
  const callId = `spec ${spec.name} as ${spec.steps[0]?.as ?? judged.test.identity}`;
  return sortBy(chats, [({ request }) => Number(request.chat?.declared?.call !== callId), ({ status }) => Number(status !== 200)])[0]
    ?.request;
}

function requestOf(view: RunView, spec: Spec, tests: readonly JudgedCase[], usesCache: boolean): ApplicationRequest | undefined {
  const observationOf = ({ result }: JudgedCase) => view.responses.get(result.evidence[0] ?? '');
  const judged = tests.find(hasFailed) ?? tests.find((one) => wasWithheld(one) && observationOf(one) !== undefined);
  if (judged === undefined) return undefined;
  // The runner tries several names for a model, so a withheld request may not be the one that nodes accept.
  const passed = tests.find(({ test, result }) => result.status === 'pass' && test.identity === judged.test.identity);
  // The evidence of a test that passed begins with its first step.
  const isFirstStep = observationOf(judged)?.question.step?.isFollowUp !== true;
  const observation = observationOf(hasFailed(judged) || !isFirstStep ? judged : (passed ?? judged));
  const decisive = observation?.question;
  const recorded = decisive?.kind === 'http' && decisive.testsMember ? chatThroughRoute(view, spec, judged, decisive) : decisive;
  const failed = tests.flatMap((one) => specFailureOf(view, one)?.assertion ?? []);
  // A dashboard's session needs a login first.
  if (observation === undefined || recorded?.kind !== 'http' || recorded.jar !== undefined) return undefined;
  // The path is appended to the lab's address, and with another first character it could name another host.
  if (!recorded.path.startsWith('/')) return undefined;
  const written = lastStepOf(spec, judged, recorded);
  if (written === undefined || !standsAlone(spec, written)) return undefined;
  const { step, sent } = withLabReplies(view, spec, written, recorded);
  const missed = step.expect.filter(({ at }) => failed.some((assertion) => isEqual(assertion.at, at)));
  if (missed.length > 0 && missed.every(needsRun)) return undefined;
  const response = httpResponseOf(observation);
  return {
    spec: spec.name,
    ...(spec.steps.length > 1 && { step: spec.steps.indexOf(written) + 1 }),
    identity: sent.bearer.kind === 'identity' ? sent.bearer.id : undefined,
    method: sent.method,
    path: sent.path,
    ...contentOf(sent, usesCache),
    expected: { chat: chatKindOf(sent), expect: expectationsOf(view, spec, step, missed) },
    timeoutMs: step.timeoutMs ?? Math.max(MIN_TIMEOUT_MS, response ? Math.round(2 * observation.durationMs) : 0),
    chatsPerRound: Math.max(1, ...tests.filter(failsSometimes).map(({ attempts }) => attempts?.of ?? 1)),
    recordedStatus: hasFailed(judged) ? response?.status : undefined,
  };
}

export interface RequestChoices {
  /** The names of the specs that failed on an entry of the response cache. Bypassing the cache would hide that failure. */
  readonly failedOnCache: readonly string[];
  /** Leaves out a withheld spec that passed on another target. */
  readonly omitsPassed: boolean;
}

/** Returns the request of each spec that failed or was withheld. Those that failed come first. */
export function applicationRequests(view: RunView, { failedOnCache, omitsPassed }: RequestChoices): readonly ApplicationRequest[] {
  const specCases = view.cases.filter(isSpecCase);
  const candidates = (view.ctx.cluster.specs ?? [])
    .filter((spec) => whyNotRunnable(spec) === undefined)
    .map((spec) => ({ spec, tests: specCases.filter(({ test }) => test.part === spec.name) }))
    .filter(({ tests }) => tests.some(hasFailed) || !(omitsPassed && tests.some(({ result }) => result.status === 'pass')));
  return sortBy(candidates, [({ tests }) => Number(!tests.some(hasFailed))]).flatMap(
    ({ spec, tests }) => requestOf(view, spec, tests, failedOnCache.includes(spec.name)) ?? [],
  );
}
