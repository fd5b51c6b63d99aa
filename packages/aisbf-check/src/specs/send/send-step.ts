import { toJson } from '../../checks/core/json.js';
import { end, type Judging } from '../../checks/core/judging.js';
import { notEvaluated } from '../../checks/core/results.js';
import { isInferencePath } from '../../contracts/inference-paths.js';
import { inferenceKindAt, modelInPath, quirkThatBreaks } from '../../contracts/provider-endpoints.js';
import { isJsonList, isJsonObject } from '../../model/json-value.js';
import type { RequestAction } from '../../model/spec.js';
import type { SentStep, StepCall } from '../step-call.js';
import { type JsonFields, withTokenLimit, withUniqueMarker } from './chat-body.js';
import { httpRequest, type RequestParts, requestParts } from './http-request.js';
import { sendChatStep } from './send-chat.js';
import { inferenceRequest, sendInference } from './send-inference.js';
import { isStoreAction, storeRequest } from './store-request.js';

// Turns a step of a spec (a test that the user wrote) into a request. An inference request is one that may reach an AI provider. It needs
// care, because a node disables a provider for a while (cooldown) after repeated failures.
// A `Judging` function is a generator that yields requests to the runner, so `yield*` reads like `await`.

function fieldsOf({ body }: RequestParts): JsonFields | undefined {
  const json = toJson(body);
  return isJsonObject(json) ? json : undefined;
}

/** Ends the test as skipped if a known AISBF bug makes every call of the path count as a provider failure, unless the user allows `harm`. */
function refuseBrokenEndpoint({ ctx }: StepCall, path: string): void {
  const isBroken = quirkThatBreaks(path) === 'embeddings-fail' && ctx.contract.quirks.has('embeddings-fail');
  if (!isBroken || ctx.cluster.allow.includes('harm')) return;
  const defect = `on AISBF ${ctx.contract.release} ${path} always returns 500, and three such calls put the provider into cooldown for chats too`;
  end(notEvaluated('withheld', `not sent: ${defect}`, [], { because: 'endpoint-may-harm' }));
}

function* sendInferenceRequest(parts: RequestParts, call: StepCall): Judging<SentStep> {
  // A node counts failures of `chat` and `handled` requests against the provider. It passes a `proxied` request on, and counts nothing.
  const kind = inferenceKindAt(parts.path);
  const fields = fieldsOf(parts);
  const name = fields?.['model'];
  const model = typeof name === 'string' ? (modelInPath(parts.path, name) ?? call.ctx.contract.parseModel(name)) : undefined;
  // A node rejects a chat without a model before it calls a provider.
  const isInvalidChat = kind === 'chat' && parts.rawBody === undefined && typeof name !== 'string';
  if (kind === 'proxied' || isInvalidChat) {
    const provider = model?.kind === 'provider' ? model.id : undefined;
    // The empty list of providers tells the runner that this request cannot cause a cooldown.
    return { request: inferenceRequest(call, parts, { kind: 'direct', providers: [], isOtherInference: true }, provider) };
  }
  if (kind === 'handled') refuseBrokenEndpoint(call, parts.path);
  const isChat = kind === 'chat';
  const options = isChat ? call.options : { ...call.options, mayFailProvider: true as const };
  const partsFor = (target: StepCall): RequestParts => {
    if (!isChat || fields === undefined) return parts;
    return isJsonList(fields['messages']) ? { ...parts, body: withUniqueMarker(withTokenLimit(fields), target) } : parts;
  };
  return yield* sendInference({ ...call, options }, { model, isChat, isStream: fields?.['stream'] === true, forceStream: false, partsFor });
}

/** A brute-force guard may ban this client for rejected requests, so a step that expects a rejection is sent after all chats. */
function mayTriggerGuard({ step, options }: StepCall): boolean {
  // A follow-up to an earlier step cannot be postponed.
  if (options.isFollowUp === true) return false;
  const expectedStatuses = step.expect.filter((expected) => expected.kind === 'status').flatMap(({ accepted }) => accepted);
  return expectedStatuses.some((status) => [401, 403, '4xx'].includes(status));
}

function* sendRequestStep(action: RequestAction, call: StepCall): Judging<SentStep> {
  const parts = requestParts(action, call.variables);
  // The effect `spends` (calls a provider) comes from the path as written. A variable may have changed the path, so it is checked again.
  const isInference = call.step.effect === 'spends' || (parts.method === 'POST' && isInferencePath(parts.path));
  if (isInference) return yield* sendInferenceRequest(parts, call);
  const request = httpRequest(call, parts);
  return { request: mayTriggerGuard(call) ? { ...request, afterChats: true } : request };
}

/** Prepares one step of a spec for its target, and returns the request whose response is evaluated. Ends the test case if it is unsafe to send. */
export function* sendStep(call: StepCall): Judging<SentStep> {
  const { action } = call.step;
  if (isStoreAction(action)) return { request: storeRequest(action, call) };
  if (action.kind === 'chat') return yield* sendChatStep(action, call);
  return yield* sendRequestStep(action, call);
}
