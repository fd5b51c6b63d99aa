import { end, type Judging } from '../../checks/core/judging.js';
import { needMissing } from '../../checks/core/results.js';
import { isWrongTarget, meaningOf } from '../../checks/scenarios/chat-targets.js';
import type { ChatTarget } from '../../contracts/contract.js';
import { isJsonObject } from '../../model/json-value.js';
import type { ChatAction } from '../../model/spec.js';
import type { SentStep, StepCall } from '../step-call.js';
import { fillJson, fillText } from '../variables.js';
import { withTokenLimit, withUniqueMarker } from './chat-body.js';
import { callerOf } from './route-members.js';
import { sendInference } from './send-inference.js';

function sendTo(target: ChatTarget, action: ChatAction, call: StepCall): Judging<SentStep> {
  const filled = fillJson(action.fields, call.variables);
  const fields = withTokenLimit({ ...(isJsonObject(filled) ? filled : {}), model: target.model });
  return sendInference(
    { ...call, id: `${call.id} ${target.model}` },
    {
      model: call.ctx.contract.parseModel(target.model),
      isChat: true,
      isStream: fields['stream'] === true,
      forceStream: action.forceStream === true,
      partsFor: (targetCall) => ({
        method: 'POST',
        path: target.path,
        body: action.allowsCache ? fields : withUniqueMarker(fields, targetCall),
      }),
    },
  );
}

/** Sends the chat of a spec's step. A user's route may be global or the user's own, so each model name is tried until the node accepts one. */
export function* sendChatStep(action: ChatAction, call: StepCall): Judging<SentStep> {
  const { contract } = call.ctx;
  const name = fillText(action.model, call.variables);
  const model = contract.parseModel(name);
  const targets = model === undefined ? [] : contract.chatWays(model, callerOf(call));
  let first: SentStep | undefined;
  for (const target of targets) {
    const sent = yield* sendTo(target, action, call);
    const meaning = sent.request.kind === 'http' ? yield* meaningOf(sent.request) : undefined;
    if (meaning === undefined || !isWrongTarget(meaning)) return sent;
    first ??= sent;
  }
  return first ?? end(needMissing('a model that the identity can name', `${call.identity} has no endpoint for the model ${name}`));
}
