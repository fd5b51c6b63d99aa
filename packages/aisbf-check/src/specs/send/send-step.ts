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

function fieldsOf({ body }: RequestParts): JsonFields | undefined {
  const json = toJson(body);
  return isJsonObject(json) ? json : undefined;
}

/** Each call of such an endpoint counts as a failure of the provider, and the count outlives the run. */
function refuseBrokenEndpoint({ ctx }: StepCall, path: string): void {
  if (quirkThatBreaks(path) !== 'embeddings-fail' || !ctx.contract.quirks.has('embeddings-fail') || ctx.cluster.allow.includes('harm'))
    return;
  const defect = `on AISBF ${ctx.contract.release} ${path} always returns 500, and three such calls put the provider into cooldown for chats too`;
  end(notEvaluated('withheld', `not sent: ${defect}`, [], { because: 'endpoint-may-harm' }));
}

function* sendInferenceRequest(parts: RequestParts, call: StepCall): Judging<SentStep> {
  const kind = inferenceKindAt(parts.path);
  const fields = fieldsOf(parts);
  const name = fields?.['model'];
  const model = typeof name === 'string' ? (modelInPath(parts.path, name) ?? call.ctx.contract.parseModel(name)) : undefined;
  // A node rejects a chat without a model before it calls a provider.
  const isInvalidChat = kind === 'chat' && parts.rawBody === undefined && typeof name !== 'string';
  if (kind === 'proxied' || isInvalidChat) {
    const provider = model?.kind === 'provider' ? model.id : undefined;
    return { request: inferenceRequest(call, parts, { kind: 'direct', providers: [], isOtherInference: true }, provider) };
  }
  if (kind === 'handled') refuseBrokenEndpoint(call, parts.path);
  const isChat = kind === 'chat';
  const options = isChat ? call.options : { ...call.options, mayFailProvider: true as const };
  const partsFor = (target: StepCall): RequestParts =>
    isChat && fields !== undefined && isJsonList(fields['messages'])
      ? { ...parts, body: withUniqueMarker(withTokenLimit(fields), target) }
      : parts;
  return yield* sendInference({ ...call, options }, { model, isChat, isStream: fields?.['stream'] === true, forceStream: false, partsFor });
}

/** A brute-force guard may ban this client for requests that are rejected, so the runner sends those after the chats. */
const mayTriggerGuard = ({ step, options }: StepCall): boolean =>
  options.isFollowUp !== true &&
  step.expect.some((expected) => expected.kind === 'status' && expected.accepted.some((status) => [401, 403, '4xx'].includes(status)));

function* sendRequestStep(action: RequestAction, call: StepCall): Judging<SentStep> {
  const parts = requestParts(action, call.variables);
  // The loader decides this from the written path, and a captured value may have changed it.
  const isInference = call.step.effect === 'spends' || (parts.method === 'POST' && isInferencePath(parts.path));
  if (isInference) return yield* sendInferenceRequest(parts, call);
  const request = httpRequest(call, parts);
  return { request: mayTriggerGuard(call) ? { ...request, afterChats: true } : request };
}

/** Prepares one step of a spec for its target, and returns the request whose response is evaluated. Ends the test case if it is unsafe to send. */
export function* sendStep(call: StepCall): Judging<SentStep> {
  const { action } = call.step;
  if (isStoreAction(action)) return { request: storeRequest(action, call) };
  return action.kind === 'chat' ? yield* sendChatStep(action, call) : yield* sendRequestStep(action, call);
}
