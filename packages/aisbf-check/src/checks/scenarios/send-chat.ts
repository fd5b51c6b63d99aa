import type { ChatTarget } from '../../contracts/contract.js';
import { destinationName } from '../../model/key.js';
import { oncePer } from '../../model/once.js';
import type { Destination, HttpRequest } from '../../model/probe-request.js';
import type { ProbeResult } from '../../model/test-result.js';
import type { CheckContext } from '../core/check.js';
import { attempt, end, type Judging, observe, observeAll, together } from '../core/judging.js';
import { identityOf, probedNodes } from '../core/nodes.js';
import { needMissing, undeclared } from '../core/results.js';
import { shared } from '../core/shared.js';
import { placeOf } from '../core/sole-callers.js';
import { chatRequest, modelName, routesByModel } from '../probes/chat.js';
import { toNode } from '../probes/http.js';
import { controlsFor } from './controls.js';
import { reachableProviders } from './disabled-providers.js';
import { isRefusedThere } from './door.js';
import type { Chat } from './identity-chat.js';
import { type Members, membersOf } from './members.js';
import { untilItsTurn } from './sentinel.js';
import { withStreamEnding } from './streamable.js';
import { type OnWay, type Tried, tryWays } from './ways.js';

/** The chat as it is sent to that node anyway: by another identity, where a small budget lets only that one call the route there. */
function asCalledThere(ctx: CheckContext, node: string, chat: Chat): Chat {
  const { cluster, soleCallers } = ctx;
  if (soleCallers === undefined) return chat;
  const isStream = (streaming?: boolean): boolean => streaming === true;
  const route = routesByModel(ctx)[modelName(chat.model)]?.find(
    ({ identities, expect }) =>
      identities.includes(chat.identity.id) && isStream(expect.streaming) === isStream(chat.stream) && expect.prompt === chat.routePrompt,
  );
  const caller = identityOf(cluster, soleCallers.get(placeOf(node, route?.id ?? '')) ?? '');
  return caller === undefined ? chat : { ...chat, identity: caller };
}

interface Sending {
  readonly to: Destination;
  readonly chat: Chat;
}

const chatName = ({ identity, model, stream, lookTwice, routePrompt }: Chat): string =>
  JSON.stringify([identity.id, model, stream, lookTwice, routePrompt]);
const sendingName = ({ to, chat }: Sending): string => JSON.stringify([destinationName(to), chatName(chat)]);

/** Chats that reach the same unknown providers are one group: a global route is the same for all identities, a user's own is not. */
export function groupOf({ identity, model }: Pick<Chat, 'identity' | 'model'>): string {
  const own = model.kind.startsWith('user-') ? `${identity.username ?? identity.id}'s ` : '';
  return `${own}${modelName(model)}`;
}

/** Why the contract cannot have this chat sent at all; undefined where it can. */
export function impossible(ctx: CheckContext, { identity, model }: Chat): ProbeResult | undefined {
  if (ctx.contract.chatWays(model, identity).length > 0) return undefined;
  return undeclared('user', `${identity.id} cannot use ${model.kind} ${model.id}, which belongs to a user that the route has to name`);
}

/** The chat by one of its ways; `providers` undefined: as one of a group that goes one by one. */
const onWay =
  (ctx: CheckContext, chat: Chat, providers: readonly string[] | undefined): OnWay =>
  (to, way) =>
    chatRequest(ctx, { to, ...chat, providers, way, ...(providers === undefined ? { sentinel: groupOf(chat) } : {}) });

export const NO_WAY = needMissing('a way', 'the contract has no endpoint for it');

const isDirect = ({ model }: Chat): boolean => model.kind === 'provider' || model.kind === 'user-provider';

const knownWays = oncePer((_ctx: CheckContext) => new Map<string, readonly ChatTarget[]>());

/** The contract's ways for a chat, the same objects each time: that one completed somewhere is known by the object. */
function waysOf(ctx: CheckContext, chat: Chat): readonly ChatTarget[] {
  const known = knownWays(ctx);
  const name = chatName(chat);
  const ways = known.get(name) ?? ctx.contract.chatWays(chat.model, chat.identity);
  known.set(name, ways);
  return ways;
}

/** Waits until a chat whose providers are unknown may go there. @returns the way by which it completed elsewhere, if it did */
function* turnOf(ctx: CheckContext, { to, chat }: Sending): Judging<ChatTarget | undefined> {
  const on = onWay(ctx, chat, undefined);
  const { model } = chat;
  const send = (node: string) => tryWays(toNode(node), waysOf(ctx, chat), on);
  const before = yield* untilItsTurn(ctx, { model, group: groupOf(chat), send }, to.kind === 'node' ? to.id : undefined);
  return before?.meaning?.code === 'completed' ? before.way : undefined;
}

/** Sends the direct controls that a chat needs, and gives the providers that it can reach. */
function* afterControls(ctx: CheckContext, { to, chat }: Sending, members: Members): Judging<readonly string[]> {
  if (!isDirect(chat)) return yield* reachableProviders(ctx, to, members);
  if (chat.stream === true) yield* observeAll(yield* controlsFor(ctx, to, members.members));
  return members.providers;
}

/** Whom a chat may reach there; undefined where that cannot be read. Ends the test case where the destination does not respond. */
function* reachedThere(ctx: CheckContext, { to, chat }: Sending): Judging<readonly string[] | undefined> {
  const members = yield* attempt(membersOf(ctx, to, chat.model, chat.identity));
  if (members.kind === 'ended' && members.verdict.code === 'no-answer') end(members.verdict);
  const providers = members.kind === 'value' ? yield* afterControls(ctx, { to, chat }, members.value) : undefined;
  // A caller that the node refuses at the door reaches nobody, whatever the listings would say.
  if (yield* isRefusedThere(ctx, to, chat.identity)) return [];
  return providers;
}

/** A chat that may be sent. */
export interface Prepared {
  readonly on: OnWay;
  /** The likeliest first. */
  readonly ways: readonly ChatTarget[];
}

/**
 * Does all that must come before a chat through a node (or a neighbour's), and gives the chat by each way. A rotation, an autoselect or a stream waits
 * for direct controls of its members on that very node: the runner lets none pass without them. Where its members cannot be read, one node
 * goes first ({@link untilItsTurn}). Ends the test case where the chat cannot or must not be sent.
 */
export const prepareChat = shared(sendingName, function* (ctx, sending: Sending): Judging<Prepared> {
  const { to, chat } = sending;
  const reason = impossible(ctx, chat);
  if (reason !== undefined) end(reason);
  const providers = yield* reachedThere(ctx, sending);
  const proven = providers === undefined && to.kind === 'node' ? yield* turnOf(ctx, sending) : undefined;
  const ways = waysOf(ctx, chat);
  const on = onWay(ctx, yield* withStreamEnding(ctx, to, chat), providers);
  return { on, ways: proven === undefined ? ways : [proven, ...ways.filter((way) => way !== proven)] };
});

/** Sends the chat by the first way that leads anywhere there, whatever other nodes say to it. */
export const tried = shared(sendingName, function* (ctx, sending: Sending): Judging<Tried> {
  const { on, ways } = yield* prepareChat(ctx, sending);
  return (yield* tryWays(sending.to, ways, on)) ?? end(NO_WAY);
});

const toEveryNode = (ctx: CheckContext, chat: Chat) =>
  together(probedNodes(ctx.cluster).map(({ id }) => attempt(tried(ctx, { to: toNode(id), chat: asCalledThere(ctx, id, chat) }))));

/** The first of several ways by which the chat completed on some node; undefined where there is one way only, or none did. */
const provenWay = shared(chatName, function* (ctx, chat: Chat): Judging<ChatTarget | undefined> {
  const ways = waysOf(ctx, chat);
  if (ways.length < 2) return undefined;
  const sent = (yield* toEveryNode(ctx, chat)).flatMap((one) => (one.kind === 'value' ? [one.value] : []));
  return ways.find((way) => sent.some((one) => one.way === way && one.meaning?.code === 'completed'));
});

/**
 * Sends a chat through one node (or a neighbour's) after {@link prepareChat}, and gives the probe that it was: by the way that is known to lead
 * somewhere, where there are several. Ends the test case where it cannot or must not be sent.
 */
export function* sendChat(ctx: CheckContext, to: Destination, chat: Chat): Judging<HttpRequest> {
  const sent = yield* tried(ctx, { to, chat });
  // Where the likeliest way leads somewhere, no other node need prove it.
  const isProven = sent.way === waysOf(ctx, chat)[0] && sent.meaning?.code === 'completed';
  const way = to.kind === 'node' && !isProven ? yield* provenWay(ctx, chat) : undefined;
  const request = way === undefined || way === sent.way ? undefined : (yield* prepareChat(ctx, { to, chat })).on(to, way);
  if (request === undefined) return sent.question;
  yield* observe(request);
  return request;
}

/**
 * Whom a chat may reach that any of the nodes may get. A node that refuses the caller reaches nobody; where no node tells its members, that
 * does not speak for the others.
 */
function* reachedThroughAny(ctx: CheckContext, chat: Chat): Judging<readonly string[] | undefined> {
  const nodes = yield* together(
    probedNodes(ctx.cluster).map(function* ({ id }): Judging<readonly string[] | 'refused' | 'unknown'> {
      if (yield* isRefusedThere(ctx, toNode(id), chat.identity)) return 'refused';
      const members = yield* attempt(membersOf(ctx, toNode(id), chat.model, chat.identity));
      return members.kind === 'value' ? yield* afterControls(ctx, { to: toNode(id), chat }, members.value) : 'unknown';
    }),
  );
  const open = nodes.filter((node) => node !== 'refused');
  const reached = open.filter((node) => node !== 'unknown');
  return open.length > 0 && reached.length === 0 ? undefined : [...new Set(reached.flat())];
}

/** The same chat through the balancer, after the direct ones of all nodes: paired, and not over a provider that has just failed. */
export function* sendThroughBalancer(ctx: CheckContext, chat: Chat): Judging<HttpRequest> {
  const reason = impossible(ctx, chat);
  if (reason !== undefined) end(reason);
  yield* toEveryNode(ctx, chat);
  const to: Destination = { kind: 'balancer' };
  const providers = yield* reachedThroughAny(ctx, chat);
  if (providers === undefined) yield* turnOf(ctx, { to, chat });
  const proven = yield* provenWay(ctx, chat);
  const ways = proven === undefined ? waysOf(ctx, chat) : [proven];
  const sent = yield* tryWays(to, ways, onWay(ctx, yield* withStreamEnding(ctx, to, chat), providers));
  return sent?.question ?? end(NO_WAY);
}
