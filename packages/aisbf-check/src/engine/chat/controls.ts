import { groupBy, isEqual, partition, sum, uniqBy } from 'es-toolkit';
import type { Identity } from '../../cluster-file/cluster.js';
import { predatesRevision } from '../../compat/probe-revision.js';
import type { Member, ModelRef } from '../../contracts/contract.js';
import { isRateLimitError, rejectsModel } from '../../contracts/failure-counts.js';
import { mayBeStrayError } from '../../contracts/quoted-status.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import { memoizePerObject } from '../../model/once.js';
import type { Destination, HttpRequest } from '../../model/probe-request.js';
import type { CheckContext } from '../check.js';
import { attempt, type Judging, observe, observeAll, together } from '../judging.js';
import { identityOf, probedNodes, routesExpectedToSucceed } from '../nodes.js';
import { chatRequest } from '../probes/chat.js';
import { toNode } from '../probes/http.js';
import { sendAndClassifyChat } from './chat-targets.js';
import { isIdentityRejected } from './identity-rejected.js';
import { fetchListings, otherModelsInUse } from './members.js';
import { modelOfRequest } from './responders.js';

// A control chat calls the provider of one member directly, to show whether that provider works.

/** The variant of a control chat that repeats a failed one on the same node. */
export const REPEATED_CONTROL = 'after its failure';

type Caller = { readonly identity: Identity; readonly model: ModelRef };

function canCall(ctx: CheckContext, { identity, model }: Caller): boolean {
  const hasChatEndpoint = ctx.contract.chatTarget(model, identity) !== undefined;
  return hasChatEndpoint && ctx.contract.serves(model, identity);
}

/** Returns the callers of the cluster file's direct routes, by provider. The result is cached, because every chat of a rotation needs it. */
const declaredCallers = memoizePerObject((ctx: CheckContext): Readonly<Partial<Record<string, readonly Caller[]>>> => {
  const direct = routesExpectedToSucceed(ctx.cluster).flatMap((route) => {
    const model = ctx.contract.parseModel(route.model);
    if (model?.kind !== 'provider') return [];
    return route.identities.flatMap((id) => {
      const identity = identityOf(ctx.cluster, id);
      return identity === undefined ? [] : [{ identity, model }];
    });
  });
  return groupBy(direct, ({ model }) => model.id);
});

/** Returns the possible callers of a member, best first: declared routes with the member's model, other declared routes, then any identity. */
function rankedCallers(ctx: CheckContext, to: Destination, member: Member): readonly Caller[] {
  const model: ModelRef = { kind: 'provider', id: member.provider, model: member.model };
  // Only the identity in its `probe` setting is valid on a neighbour.
  if (to.kind === 'neighbour') {
    const probe = ctx.cluster.neighbours.find((neighbour) => neighbour.name === to.name)?.probe;
    return probe === undefined ? [] : [{ identity: probe.identity, model }];
  }
  const declared = declaredCallers(ctx)[member.provider] ?? [];
  const hasMembersModel = (caller: Caller): boolean => caller.model.kind === 'provider' && caller.model.model === member.model;
  const [withMembersModel, withOtherModel] = partition(declared, hasMembersModel);
  const usersLast = ctx.cluster.identities.toSorted((a, b) => Number(a.kind === 'user') - Number(b.kind === 'user'));
  return [...withMembersModel, ...withOtherModel, ...usersLast.map((identity) => ({ identity, model }))];
}

/** Builds the control chat for a member, with the best caller that the destination accepts. The list is empty if nobody can call it. */
export function* controlChatOf(ctx: CheckContext, to: Destination, member: Member, nth?: string): Judging<readonly HttpRequest[]> {
  const candidates = rankedCallers(ctx, to, member).filter((caller) => canCall(ctx, caller));
  // If the destination rejects every caller, the best one is used anyway.
  let chosen = candidates[0];
  for (const caller of candidates) {
    if (yield* isIdentityRejected(ctx, to, caller.identity)) continue;
    chosen = caller;
    break;
  }
  if (chosen === undefined) return [];
  const request = chatRequest(ctx, { to, ...chosen, providers: [member.provider], ...omitUndefined({ nth }) });
  return request === undefined ? [] : [request];
}

/** Older quick runs sent each provider one control chat for all nodes, through the node that the provider's name chose. */
function* legacySharedControl(ctx: CheckContext, member: Member): Judging<HttpRequest | undefined> {
  const nodes = probedNodes(ctx.cluster);
  const node = nodes[sum([...Buffer.from(member.provider)]) % nodes.length];
  const [shared] = node === undefined ? [] : yield* controlChatOf(ctx, toNode(node.id), member);
  return shared !== undefined && (yield* sendAndClassifyChat(shared))?.code === 'completed' ? shared : undefined;
}

export const resetVariant = (key: string): string => `reset after ${key}`;

/**
 * A rejected model leaves the node's count at 2, so an application's next call of it would take the provider's other models down.
 * A chat with one of those clears the count. Returns that chat if it completed.
 */
function* tryOtherModel(ctx: CheckContext, rejected: HttpRequest): Judging<HttpRequest | undefined> {
  const model = modelOfRequest(ctx, rejected);
  if (model?.kind !== 'provider' || predatesRevision(ctx, 9)) return undefined;
  const listings = yield* attempt(fetchListings(ctx, rejected.to, model));
  const [other] = listings.kind === 'value' ? otherModelsInUse(ctx, listings.value, { provider: model.id, model: model.model }) : [];
  const [chat] =
    other === undefined ? [] : yield* controlChatOf(ctx, rejected.to, { provider: model.id, model: other }, resetVariant(rejected.key));
  if (chat?.chat === undefined || isEqual(modelOfRequest(ctx, chat), model)) return undefined;
  const meaning = yield* sendAndClassifyChat({ ...chat, chat: { ...chat.chat, triesOtherModel: true } });
  return meaning?.code === 'completed' ? chat : undefined;
}

/** A provider that no identity can call directly gets no control chat. */
function* sendControl(ctx: CheckContext, to: Destination, member: Member): Judging<readonly HttpRequest[]> {
  const [own] = yield* controlChatOf(ctx, to, member);
  if (own === undefined) return [];
  const isShared = ctx.legacyControls === true && ctx.sharedChats !== undefined && to.kind === 'node';
  const shared = isShared ? yield* legacySharedControl(ctx, member) : undefined;
  if (shared !== undefined) return [shared];
  const wasSent = (yield* observe(own)).outcome.kind !== 'withheld';
  const meaning = yield* sendAndClassifyChat(own);
  const hasFailed = wasSent && meaning?.code !== 'completed' && meaning?.reachedProvider !== false;
  if (!hasFailed || to.kind !== 'node' || ctx.legacyControls) return [own];
  // Only the other nodes can tell a failing provider from a node that cannot reach it.
  const onAllNodes = yield* together(probedNodes(ctx.cluster).map(({ id }) => controlChatOf(ctx, toNode(id), member)));
  const meanings = yield* together(onAllNodes.flat().map(sendAndClassifyChat));
  // The node may have counted a failure before this run. One more chat through a healthy node shows whether a cooldown has begun.
  const working = onAllNodes.flat().find((_, index) => meanings[index]?.code === 'completed');
  const isRateLimited = meaning !== undefined && isRateLimitError(meaning) && !predatesRevision(ctx, 9);
  if (working !== undefined && !isRateLimited) yield* observeAll(yield* controlChatOf(ctx, working.to, member, 'after a failure'));
  // Only a repeat tells a stray error from a lasting one, and a second failure starts a cooldown.
  const mayRepeat = working !== undefined && ctx.cluster.allow.includes('harm') && !predatesRevision(ctx, 9);
  if (mayRepeat && meaning !== undefined && mayBeStrayError(meaning))
    yield* observeAll(yield* controlChatOf(ctx, to, member, REPEATED_CONTROL));
  // If the model works on another node, this node's key or endpoint may be wrong, and a second failure would start a cooldown.
  const isModelGone = working === undefined && meaning !== undefined && rejectsModel(meaning.detail);
  return [(isModelGone ? yield* tryOtherModel(ctx, own) : undefined) ?? own];
}

/** Sends one control chat for each provider, over a declared direct route if there is one. Returns these chats. */
export function* sendControlChats(ctx: CheckContext, to: Destination, members: readonly Member[]): Judging<readonly HttpRequest[]> {
  const firstMembers = uniqBy(members, ({ provider }) => provider);
  // Each node begins with another provider, so that the first time-outs show whether one provider hangs or all do.
  const position = probedNodes(ctx.cluster).findIndex(({ id }) => to.kind === 'node' && id === to.id);
  const start = Math.max(0, position) % Math.max(1, firstMembers.length);
  const inOrder = [...firstMembers.slice(start), ...firstMembers.slice(0, start)];
  const sendAll = (some: readonly Member[]) => together(some.map((member) => sendControl(ctx, to, member)));
  // If such a model is rejected, the chat with another one must not wait behind the other providers.
  const hasOtherModel = ({ provider, model }: Member): boolean => members.some((one) => one.provider === provider && one.model !== model);
  const [urgent, others] = partition(inOrder, (member) => hasOtherModel(member) && !predatesRevision(ctx, 9));
  return [...(yield* sendAll(urgent)), ...(yield* sendAll(others))].flat();
}
