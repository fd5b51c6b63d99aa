import { isEqual } from 'es-toolkit';
import { predatesRevision } from '../../compat/probe-revision.js';
import type { ChatMeaning, Member } from '../../contracts/contract.js';
import { isRateLimitError, rejectsModel } from '../../contracts/failure-counts.js';
import { quotedStatusIn } from '../../contracts/quoted-status.js';
import { asksForStream } from '../../contracts/stream-only.js';
import { memberName } from '../../model/member-result.js';
import type { HttpRequest } from '../../model/probe-request.js';
import type { CheckContext } from '../check.js';
import { attempt, type Judging, together } from '../judging.js';
import { nodesOfRun, probedNodes } from '../nodes.js';
import { toNode } from '../probes/http.js';
import { sharedAcrossCases } from '../shared.js';
import { sendAndClassifyChat } from './chat-endpoints.js';
import { controlChatOf, resetVariant } from './controls.js';
import { fetchListings, otherModelsInUse } from './members.js';
import { modelOfRequest } from './responders.js';

// A failed control chat leaves the node's count at 2, so the next call of that model would take the provider's other models down.
// A chat with another model clears the count if only the first model is broken. If the whole provider is, that chat starts the cooldown.

function* chatWithOtherModel(ctx: CheckContext, control: HttpRequest, variant?: string): Judging<HttpRequest | undefined> {
  const model = modelOfRequest(ctx, control);
  if (model?.kind !== 'provider' || predatesRevision(ctx, 9)) return undefined;
  const listings = yield* attempt(fetchListings(ctx, control.to, model));
  const [other] = listings.kind === 'value' ? otherModelsInUse(ctx, listings.value, { provider: model.id, model: model.model }) : [];
  const [chat] = other === undefined ? [] : yield* controlChatOf(ctx, control.to, { provider: model.id, model: other }, variant);
  return chat === undefined || isEqual(modelOfRequest(ctx, chat), model) ? undefined : chat;
}

/** Returns the chat that has cleared the count of a failed control chat, if one has. */
export function* resetWithOtherModel(ctx: CheckContext, failed: HttpRequest): Judging<HttpRequest | undefined> {
  const chat = yield* chatWithOtherModel(ctx, failed, resetVariant(failed.key));
  if (chat?.chat === undefined) return undefined;
  const meaning = yield* sendAndClassifyChat({ ...chat, chat: { ...chat.chat, triesOtherModel: true } });
  return meaning?.code === 'completed' ? chat : undefined;
}

const mayConcernModel = (meaning: ChatMeaning | undefined): boolean =>
  meaning !== undefined && quotedStatusIn(meaning.detail) >= 400 && !isRateLimitError(meaning) && !asksForStream(meaning);

const nodesToControl = (ctx: CheckContext): readonly string[] =>
  nodesOfRun(
    ctx,
    probedNodes(ctx.cluster).map(({ id }) => id),
  );

/** This node sends its control chat last if the provider has several models in use, so that its count is 0 if the others fail. */
export const lastNodeToControl = (ctx: CheckContext): string | undefined => nodesToControl(ctx).at(-1);

export type OtherModelTrial = { readonly broken: 'model' } | { readonly broken: 'provider'; readonly failedChat: HttpRequest };

/** Tells a broken model from a broken provider, without two failures in a row on any node. Returns undefined if neither is shown. */
export const tryOtherModel = sharedAcrossCases(memberName, function* (ctx, member: Member): Judging<OtherModelTrial | undefined> {
  const nodes = nodesToControl(ctx);
  if (nodes.length < 2 || predatesRevision(ctx, 9)) return undefined;
  const [last] = yield* controlChatOf(ctx, toNode(nodes.at(-1) ?? ''), member);
  const other = last && (yield* chatWithOtherModel(ctx, last));
  if (last === undefined || other === undefined) return undefined;
  const controls = yield* together(nodes.slice(0, -1).map((node) => controlChatOf(ctx, toNode(node), member)));
  const meanings = yield* together(controls.flat().map(sendAndClassifyChat));
  if (meanings.some((meaning) => meaning?.code === 'completed') || !meanings.some(mayConcernModel)) return undefined;
  // Applications keep calling, so the reset must not wait for a trial if the error already points to the model.
  if (meanings.some((meaning) => meaning !== undefined && rejectsModel(meaning.detail))) return undefined;
  const ofOther = yield* sendAndClassifyChat(other);
  if (ofOther?.code !== 'completed') return ofOther?.reachedProvider ? { broken: 'provider', failedChat: other } : undefined;
  return mayConcernModel(yield* sendAndClassifyChat(last)) ? { broken: 'model' } : undefined;
});
