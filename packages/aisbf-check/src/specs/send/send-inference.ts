import { attempt, end, type Judging, observe, together } from '../../checks/core/judging.js';
import { nodesBehind } from '../../checks/core/nodes.js';
import { harmKind } from '../../checks/probes/chat.js';
import { toNode } from '../../checks/probes/http.js';
import { meaningOf } from '../../checks/scenarios/chat-targets.js';
import { groupOf } from '../../checks/scenarios/send-chat.js';
import { whyNoStream, withStreamEnding } from '../../checks/scenarios/streamable.js';
import type { ModelRef } from '../../contracts/contract.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import type { ChatHarm, HttpRequest } from '../../model/probe-request.js';
import type { SentStep, StepCall } from '../step-call.js';
import { httpRequest, type RequestParts } from './http-request.js';
import { callerOf, routeMembers } from './route-members.js';

/** A request that may reach a provider. If it fails, the node counts that towards the provider's cooldown. */
export interface Inference {
  /** It is undefined if the request names no model that the contract knows. */
  readonly model: ModelRef | undefined;
  readonly isChat: boolean;
  readonly isStream: boolean;
  readonly forceStream: boolean;
  /** Builds the request for a call. Each target gets a unique marker in its prompt, which bypasses the response cache. */
  partsFor(call: StepCall): RequestParts;
}

export function inferenceRequest(call: StepCall, parts: RequestParts, chat: ChatHarm, provider?: string): HttpRequest {
  const request = httpRequest(call, parts);
  const factors = {
    ...request.factors,
    ...omitUndefined({ provider }),
    ...(chat.providers && { candidates: chat.providers }),
  };
  return { ...request, effect: 'spends', factors, chat };
}

/**
 * The runner sends a direct chat through the balancer only after its provider has responded on every node, so this sends it to the nodes first.
 * Returns true if all of them rejected it without calling a provider.
 */
function* isRejectedByAllNodes(call: StepCall, inference: Inference): Judging<boolean> {
  const results = yield* together(
    nodesBehind(call.ctx, call.to).map(function* (node): Judging<boolean> {
      const sent = yield* attempt(sendInference({ ...call, to: toNode(node) }, inference));
      const meaning = sent.kind === 'value' && sent.value.request.kind === 'http' ? yield* meaningOf(sent.value.request) : undefined;
      return meaning?.reachedProvider === false && meaning.code !== 'in-cooldown';
    }),
  );
  return results.every(Boolean);
}

function* streamFlags(call: StepCall, model: ModelRef, { forceStream }: Inference): Judging<Pick<ChatHarm, 'stream' | 'mayEndEarly'>> {
  const { ctx, to, spec } = call;
  const chat = { identity: callerOf(call), model, stream: true } as const;
  const unsafe = yield* whyNoStream(ctx, to, { id: spec.name, forceStream }, chat);
  if (unsafe !== undefined) end(unsafe);
  const { mayEndEarly } = yield* withStreamEnding(ctx, to, chat);
  // A user's own provider is not marked: it never goes into cooldown, and it gets no preceding direct chat that the runner could wait for.
  return { ...(model.kind !== 'user-provider' && { stream: true }), ...(mayEndEarly && { mayEndEarly }) };
}

/** Determines which providers a request could push into cooldown (its "harm"), so that the runner can protect them. */
function* harmOf(call: StepCall, inference: Inference): Judging<{ readonly harm: ChatHarm; readonly members: SentStep['members'] }> {
  const { model, isStream } = inference;
  // Requests with unknown providers form a group, which the runner sends one by one and stops at the first failure of a provider.
  if (model === undefined)
    return { harm: { kind: 'direct', providers: undefined, sentinel: `spec ${call.spec.name}` }, members: undefined };
  const kind = harmKind(model);
  const stream = isStream ? yield* streamFlags(call, model, inference) : {};
  const { reachable, listed } = yield* routeMembers(call, model, isStream);
  const isHarmless = call.to.kind === 'balancer' && kind === 'direct' && (yield* isRejectedByAllNodes(call, inference));
  const group = reachable === undefined && { sentinel: groupOf({ identity: callerOf(call), model }) };
  return { harm: { kind, providers: isHarmless ? [] : reachable, ...group, ...stream }, members: listed };
}

/** Sends a request that may reach a provider, under the same safety rules as the chats of the built-in checks. */
export function* sendInference(call: StepCall, inference: Inference): Judging<SentStep> {
  const { model, isChat } = inference;
  const { harm, members } = yield* harmOf(call, inference);
  const provider = model !== undefined && harmKind(model) === 'direct' ? model.id : undefined;
  const request = inferenceRequest(call, inference.partsFor(call), isChat ? harm : { ...harm, isOtherInference: true }, provider);
  yield* observe(request);
  return { request, members };
}
