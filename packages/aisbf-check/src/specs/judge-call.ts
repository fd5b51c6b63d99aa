import { uniq } from 'es-toolkit';
import { SPEC_KEY } from '../cluster-file/timeouts.js';
import { type ExchangeWithResponse, exchangeOf, hasResponse } from '../contracts/exchange.js';
import { droppedForOllama } from '../contracts/release-limits.js';
import { isReleasedPath } from '../contracts/released-paths.js';
import { sendAndJudgeChat } from '../engine/chat/judge-chat.js';
import { servingProvidersOf } from '../engine/chat/service.js';
import { fetchEndpoint } from '../engine/endpoint.js';
import { attempt, type Judging, observe } from '../engine/judging.js';
import { nodesReachedThrough } from '../engine/nodes.js';
import { toNode } from '../engine/probes/http.js';
import { pass } from '../engine/results.js';
import { withoutResponse } from '../engine/without-response.js';
import { isTimeout } from '../model/lost-connection.js';
import type { Observation, Response } from '../model/observation.js';
import { omitUndefined } from '../model/omit-undefined.js';
import type { HttpRequest, ProbeRequest } from '../model/probe-request.js';
import type { SourceLocation } from '../model/spec.js';
import { isStatementTimeout } from '../model/statement-timeout.js';
import { withFields } from '../model/with-fields.js';
import { predatesRevision } from '../record/probe-revision.js';
import { capturesOf, evaluateOrRecall } from './before-redaction.js';
import { type CallResult, locatedAt, type SpecResult, warningsAt, withEvaluation, withWarnings } from './call-result.js';
import { evaluateCapture } from './expect/captures.js';
import { isOfResponse } from './expect/evaluate.js';
import { evaluateForcedCall, forcedCallDefectOf, recordedDefectIn } from './expect/forced-call.js';
import { allOf, type Evaluation, MET, type Mismatch, metWithWarning, mismatch, type Undecided, undecided } from './expect/mismatch.js';
import { evaluateStatus } from './expect/status.js';
import { unassembledStream } from './expect/stream.js';
import { evaluateCallIds, evaluateUnexpectedCalls } from './expect/tool-calls.js';
import { evaluateErrorInBody } from './expect/unexpected-errors.js';
import { withChatDetails } from './failed-chat.js';
import { judgeRejection } from './judge-rejection.js';
import { describeTimeout, missingResponse } from './missing-response.js';
import { dashboardAccountOf, logInAndReturnFailure } from './send/login.js';
import { sendStep } from './send/send-step.js';
import { isStoreAction } from './send/store-request.js';
import type { SentStep, StepCall } from './step-call.js';
import { withUnmetExpectations } from './unmet-expectations.js';

// A "call" is one step of a spec, sent to one target. Its result begins as a pass that only describes the response (`base`).
// Each expectation then gives an `Evaluation`, and `withEvaluation` turns the pass into a failure or an unknown result if that is not met.

/** A passed result has no reason to report. `withEvaluation` adds one if it turns the result into a failure. */
const NO_REASON = '';

/** Returns the result of a request that was skipped or got no response, and undefined if it got one. */
function resultWithoutResponse(call: StepCall, request: ProbeRequest, observation: Observation): SpecResult | undefined {
  const result = withoutResponse(request, observation.outcome);
  const { outcome } = observation;
  if (outcome.kind === 'unanswered' && isStatementTimeout(outcome.errorNumber)) {
    const { timeoutMs } = call.options;
    const timeout =
      timeoutMs === undefined
        ? { ms: call.ctx.cluster.limits.storeTimeoutMs, key: 'limits.storeTimeoutMs' }
        : { ms: timeoutMs, key: SPEC_KEY };
    return withEvaluation(pass(NO_REASON, [request.key]), mismatch('rows', `none in time (${describeTimeout(timeout, call.step)})`));
  }
  if (result?.code !== 'no-answer') return result;
  return withEvaluation(result, missingResponse(call.ctx, call.step, observation), 'no-answer');
}

/** Logs in if the step is sent as a dashboard account. Returns the result of a failed login, and otherwise undefined. */
function* resultOfLogin(call: StepCall): Judging<SpecResult | undefined> {
  const account = isStoreAction(call.step.action) ? undefined : dashboardAccountOf(call.ctx, call.identity);
  if (account === undefined) return undefined;
  const failedLogin = yield* logInAndReturnFailure(call.ctx, account, call.to);
  if (failedLogin === undefined) return undefined;
  const observation = yield* observe(failedLogin);
  const { status } = exchangeOf(failedLogin, observation).reading;
  const rejected = mismatch(`${call.identity} to log in`, `status ${status} without a session`);
  return resultWithoutResponse(call, failedLogin, observation) ?? withEvaluation(pass(NO_REASON, [failedLogin.key]), rejected, 'refused');
}

function providersIn({ factors: { provider, candidates } }: ProbeRequest): Pick<SpecResult, 'factors'> {
  if (provider !== undefined) return { factors: { provider } };
  return candidates === undefined ? {} : { factors: { candidates } };
}

/** If the call failed at a provider or timed out, returns the providers that the node may blame for the failure. */
function failedProvidersOf(request: HttpRequest, observation: Observation): SpecResult['data'] {
  const { chat } = request;
  const { lost, reading } = exchangeOf(request, observation);
  const { code, reachedProvider, isEmpty } = reading.meaning;
  const failedAtProvider = reachedProvider && code !== 'completed' && isEmpty !== true;
  const hasFailed = lost === undefined ? failedAtProvider : isTimeout(lost);
  const group = chat?.sentinel === undefined ? [] : [chat.sentinel];
  const providers = chat?.providers ?? group;
  return hasFailed && providers.length > 0 ? { failedProviders: uniq(providers) } : {};
}

/**
 * Returns `base`: a passed result that names the node and provider of a response. A later step of the evaluation may turn it into a failure.
 * For a failed chat, `chatCode` is the failure code.
 */
function* baseResultOf(
  { ctx }: StepCall,
  { request, http }: ExchangeWithResponse,
): Judging<{ base: SpecResult; chatCode?: SpecResult['code'] }> {
  const servedNode = http.servedBy?.node;
  const base = pass(NO_REASON, [request.key], { status: http.status, ...omitUndefined({ servedNode }) });
  // Embeddings and other inference requests also have the field `chat`, but are not evaluated as chats.
  if (request.chat === undefined || request.chat.isOtherInference === true) return { base };
  const { status, code, data } = yield* sendAndJudgeChat(ctx, request);
  // `judgeCall` adds its own list of failed providers.
  const { failedProviders: _listedInResponse, ...chatData } = data;
  const chatResult = { ...base, data: withFields(base.data, chatData) };
  return status === 'pass' ? { base: chatResult } : { base: chatResult, chatCode: code };
}

/** Returns a failure if the chunks of a stream do not add up to a completion. */
function brokenStream({ spec, step }: StepCall, exchange: ExchangeWithResponse | undefined, base: SpecResult): SpecResult | undefined {
  const found = exchange && unassembledStream(exchange);
  return found && locatedAt(withEvaluation(base, found), spec, step.at);
}

/** Warns if the node removed a part of the chat, such as its tools, before the model saw it. */
function evaluateDroppedParts({ ctx }: StepCall, { request, reading }: ExchangeWithResponse): Evaluation {
  const dropped = droppedForOllama(ctx.contract, request.body, reading.meaning).join(' and ');
  if (dropped === '') return MET;
  return metWithWarning(
    `the model never saw the ${dropped}, because nodes drop them for the provider type ollama; give the route a provider of another type, or remove them if your application sends none`,
  );
}

/** A response that a lab could not make up says nothing about the spec or the nodes. */
function unlessUnscripted({ ctx, spec }: StepCall, evaluation: Mismatch | Undecided, at: SourceLocation): Mismatch | Undecided {
  const isUnscripted = ctx.cluster.unscripted?.some((one) => one.spec === spec.name && one.line === at.line && one.column === at.column);
  if (evaluation.kind !== 'mismatch' || !isUnscripted) return evaluation;
  return undecided(
    `script this response: the lab cannot make one up for ${spec.file}:${at.line}, which expects ${evaluation.expected}`,
    'unscripted',
  );
}

/** A fake node marks each request that it has no code for. If no release has the path either, its 404 is right. */
function lackedByFakeNode({ request, http }: ExchangeWithResponse): Undecided | undefined {
  const [path = ''] = request.path.split('?', 1);
  if (http.headers['x-fake-aisbf'] !== 'not-implemented' || !isReleasedPath(path)) return undefined;
  return undecided(`the fake node does not implement this request to ${path}, so use --node-kind real`, 'fake-node');
}

/**
 * Evaluates a response. A wrong status decides at once, because the other expectations would then fail for the same reason.
 * Otherwise all expectations and captures are evaluated, and the most important problem becomes the result.
 */
function* judgeResponse(call: StepCall, { request, members }: SentStep, observation: Observation, response: Response): Judging<SpecResult> {
  const { ctx, spec, step, variables } = call;
  const { durationMs, beforeRedaction } = observation;
  const httpExchange = request.kind === 'http' ? exchangeOf(request, observation) : undefined;
  const exchange = httpExchange !== undefined && hasResponse(httpExchange) ? httpExchange : undefined;
  // SQL and Redis steps have no HTTP exchange.
  let baseAndChatCode: { base: SpecResult; chatCode?: SpecResult['code'] } = { base: pass(NO_REASON, [request.key]) };
  if (exchange !== undefined) baseAndChatCode = yield* baseResultOf(call, exchange);
  const { base, chatCode } = baseAndChatCode;
  const lacked = exchange && lackedByFakeNode(exchange);
  if (lacked !== undefined) return locatedAt(withEvaluation(base, lacked), spec, step.at);
  const wrongStatus = exchange && evaluateStatus(step, exchange);
  if (wrongStatus !== undefined) {
    return locatedAt(withEvaluation(base, wrongStatus.mismatch, chatCode ?? wrongStatus.code), spec, wrongStatus.at);
  }
  const asksWhoAnswered = exchange !== undefined && step.expect.some(({ kind }) => kind === 'answeredBy');
  const responders = asksWhoAnswered ? yield* servingProvidersOf(ctx, exchange.request) : undefined;
  const observed = { request, response, durationMs, variables, members, responders, schemas: ctx.contract.schemas };
  const evaluations = step.expect.filter(isOfResponse).map((assertion) => ({
    at: assertion.at,
    evaluation: evaluateOrRecall(assertion, observed, beforeRedaction?.outcomes[step.expect.indexOf(assertion)]),
  }));
  const captured = capturesOf(step, response, beforeRedaction);
  for (const capture of step.captures)
    evaluations.push({ at: capture.at, evaluation: evaluateCapture(capture, response, captured[capture.name] !== null) });
  const isCompletion = exchange?.reading.meaning.code === 'completed';
  const forcedCall = isCompletion ? (recordedDefectIn(beforeRedaction) ?? forcedCallDefectOf(exchange.request, exchange.http)) : undefined;
  if (exchange !== undefined) {
    evaluations.push(...(yield* judgeRejection(call, exchange)));
    const testsCalls = step.expect.some(({ kind }) => kind === 'toolCall' || kind === 'noToolCall' || kind === 'forbiddenToolCall');
    if (!testsCalls) {
      const evaluation = forcedCall && evaluateForcedCall(step, exchange, forcedCall, exchange.reading.meaning.text);
      evaluations.push({ at: step.at, evaluation: evaluation ?? evaluateUnexpectedCalls(exchange) });
    }
    evaluations.push({ at: step.at, evaluation: evaluateCallIds(exchange) });
  }
  // These warnings are only for a spec that passes. If it fails, its finding already mentions what the node dropped.
  if (exchange !== undefined && evaluations.every(({ evaluation }) => evaluation.kind === 'met'))
    evaluations.push({ at: step.at, evaluation: allOf([evaluateDroppedParts(call, exchange), evaluateErrorInBody(call, exchange)]) });
  const warnings = evaluations.flatMap(({ evaluation, at }) => warningsAt(evaluation, at));
  const problems = evaluations.flatMap(({ evaluation, at }) =>
    evaluation.kind === 'met' ? [] : [locatedAt(withEvaluation(base, unlessUnscripted(call, evaluation, at)), spec, at)],
  );
  // A wrong response is reported before a late response. Both come before an expectation that could not be evaluated.
  const failure = problems.find(({ code }) => code === 'unmet-expectation') ?? problems.find(({ status }) => status === 'fail');
  const broken = brokenStream(call, exchange, base);
  const result = failure === undefined ? (broken ?? problems[0] ?? base) : withChatDetails(failure, problems, exchange, forcedCall);
  return withWarnings(withUnmetExpectations(result, spec, step, problems.concat(broken ?? []), evaluations), warnings);
}

/** Nodes drop `tool_choice` for some types of provider, so the diagnosis of a missing call needs those types. */
function* listProviderTypes({ ctx, to }: StepCall): Judging<void> {
  const [node] = nodesReachedThrough(ctx, to);
  if (node !== undefined && !predatesRevision(ctx, 14)) yield* attempt(fetchEndpoint(ctx, toNode(node), 'providers'));
}

/** Sends one step of a spec to one target, and evaluates all of its expectations that need no other target. */
export function* judgeCall(call: StepCall): Judging<CallResult> {
  const { spec, step, to } = call;
  const notSent = (result: SpecResult): CallResult => ({ to, result: locatedAt(result, spec, step.at) });
  const loginFailure = yield* resultOfLogin(call);
  if (loginFailure !== undefined) return notSent(loginFailure);
  const sending = yield* attempt(sendStep(call));
  if (sending.kind === 'ended') return notSent(sending.verdict);
  const { request } = sending.value;
  const observation = yield* observe(request);
  const { outcome, atMs, durationMs } = observation;
  const response = outcome.kind === 'answered' ? outcome.answer : undefined;
  let result: SpecResult;
  if (response === undefined) {
    const unanswered = resultWithoutResponse(call, request, observation) ?? pass(NO_REASON, [request.key]);
    result = locatedAt(unanswered, spec, step.at);
  } else {
    result = yield* judgeResponse(call, sending.value, observation, response);
  }
  if (result.data.forcedCall !== undefined) yield* listProviderTypes(call);
  const wasSkipped = outcome.kind === 'withheld';
  const failedProviders = request.kind === 'http' ? failedProvidersOf(request, observation) : {};
  return {
    to,
    result: withFields(result, { data: withFields(result.data, failedProviders), ...providersIn(request) }),
    sent: { request, variables: call.variables },
    response,
    captured: response && capturesOf(step, response, observation.beforeRedaction),
    time: wasSkipped ? undefined : { sentMs: atMs, endMs: atMs + durationMs },
  };
}
