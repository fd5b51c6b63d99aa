import { mapValues, omit } from 'es-toolkit';
import type { ChatTarget } from '../../contracts/contract.js';
import { isWrongEndpoint, sendAndClassifyChat } from '../../engine/chat/chat-endpoints.js';
import { end, type Judging } from '../../engine/judging.js';
import { needMissing } from '../../engine/results.js';
import { isJsonObject } from '../../model/json-value.js';
import type { ChatAction } from '../../model/spec.js';
import type { SentStep, StepCall } from '../step-call.js';
import { fillChatHeader, fillJson, fillPath, fillText } from '../variables.js';
import { withTokenLimit, withUniqueMarker } from './chat-body.js';
import { callerOf } from './route-members.js';
import { sendInference } from './send-inference.js';
import { withToolResults } from './tool-results.js';

/** An access proxy rejects the id of one client beside the secret of another. */
function headersFor({ to, ctx }: StepCall, { headers = {}, prefersEntryHeaders }: ChatAction): Readonly<Record<string, string>> {
  return prefersEntryHeaders && to.kind === 'balancer' ? omit(headers, Object.keys(ctx.cluster.entry?.headers ?? {})) : headers;
}

function sendTo(target: ChatTarget, action: ChatAction, call: StepCall): Judging<SentStep> {
  const filled = fillJson(action.fields, call.variables);
  const modelInBody = action.modelInBody === undefined ? target.model : fillText(action.modelInBody, call.variables);
  const fields: ChatAction['fields'] = {
    ...withTokenLimit({ ...(isJsonObject(filled) ? withToolResults(filled) : {}), model: target.model }, call),
    model: modelInBody,
  };
  const model = call.ctx.contract.parseModel(target.model);
  return sendInference(
    { ...call, id: `${call.id} ${target.model}` },
    {
      model,
      isChat: true,
      isStream: fields['stream'] === true,
      forceStream: action.forceStream === true,
      partsFor: (targetCall, members) => ({
        method: 'POST',
        path: target.path,
        ...(action.headers && { headers: mapValues(headersFor(targetCall, action), (value) => fillChatHeader(value, call.variables)) }),
        body: action.allowsCache ? fields : withUniqueMarker(fields, targetCall, model, members),
      }),
    },
  );
}

/**
 * Sends the chat of a step. A model may be global or belong to the user, and the two kinds are addressed differently. So each combination
 * of path and model name is tried until the node accepts one. If the node rejects them all, the first attempt is returned.
 * A logged request gets one attempt, as it does in the application.
 */
export function* sendChatStep(action: ChatAction, call: StepCall): Judging<SentStep> {
  const { contract } = call.ctx;
  const modelName = fillText(action.model, call.variables);
  const model = contract.parseModel(modelName);
  const caller = callerOf(call);
  if (action.path !== undefined)
    return yield* sendTo(
      {
        path: fillPath(action.path, call.variables),
        model: action.isModelLogged || model === undefined ? modelName : contract.spellModel(model),
      },
      action,
      call,
    );
  if (action.isModelLogged)
    return yield* sendTo({ path: contract.chatPath(caller.kind === 'user' ? caller.username : undefined), model: modelName }, action, call);
  const targets = model === undefined ? [] : contract.chatWays(model, caller);
  let firstRejected: SentStep | undefined;
  for (const target of targets) {
    const sent = yield* sendTo(target, action, call);
    if (sent.request.kind !== 'http') return sent;
    const classifiedResponse = yield* sendAndClassifyChat(sent.request);
    if (classifiedResponse === undefined || !isWrongEndpoint(classifiedResponse)) return sent;
    firstRejected ??= sent;
  }
  if (firstRejected !== undefined) return firstRejected;
  return end(needMissing('a model that the identity can name', `${call.identity} has no endpoint for the model ${modelName}`));
}
