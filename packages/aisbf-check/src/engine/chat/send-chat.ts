import type { ChatTarget } from '../../contracts/contract.js';
import { destinationName } from '../../model/key.js';
import { memoizePerObject } from '../../model/once.js';
import type { Destination, HttpRequest } from '../../model/probe-request.js';
import type { ProbeResult } from '../../model/test-result.js';
import type { CheckContext } from '../check.js';
import { attempt, end, endWithoutResponse, type Judging, observe, together } from '../judging.js';
import { identityOf, probedNodes } from '../nodes.js';
import { chatRequest, declaredRouteOf, providerRoutingKind } from '../probes/chat.js';
import { toNode } from '../probes/http.js';
import { skippedForMissingSetting } from '../results.js';
import { sharedAcrossCases } from '../shared.js';
import { soleCallerKey } from '../sole-callers.js';
import { type ChatAttempt, type ChatRequestBuilder, NO_CHAT_ENDPOINT, tryChatEndpoints } from './chat-endpoints.js';
import { reachableProviders } from './disabled-providers.js';
import { type Chat, providerGroupNameOf } from './identity-chat.js';
import { isIdentityRejected } from './identity-rejected.js';
import { fetchRouteProviders, type RouteProviders } from './members.js';
import { rehearseBuiltIn } from './route-rehearsal.js';
import { sendControlChats } from './send-controls.js';
import { waitForSentinel } from './sentinel.js';
import { withStreamEnding } from './streamable.js';

/** With a small budget, only one assigned identity calls a route on a node. Returns the chat with that identity, if one is assigned. */
function withAssignedCaller(ctx: CheckContext, node: string, chat: Chat): Chat {
  const { cluster, soleCallers } = ctx;
  if (soleCallers === undefined) return chat;
  const route = declaredRouteOf(ctx, chat);
  const assignedId = soleCallers.get(soleCallerKey(node, route?.id ?? ''));
  const caller = identityOf(cluster, assignedId ?? '');
  return caller === undefined ? chat : { ...chat, identity: caller };
}

interface AddressedChat {
  readonly to: Destination;
  readonly chat: Chat;
}

const chatCacheKey = ({ identity, model, stream, lookTwice, routePrompt, nth }: Chat): string =>
  JSON.stringify([identity.id, model, stream, lookTwice, routePrompt, nth]);
const addressedChatCacheKey = ({ to, chat }: AddressedChat): string => JSON.stringify([destinationName(to), chatCacheKey(chat)]);

export function whyChatIsImpossible(ctx: CheckContext, { identity, model }: Chat): ProbeResult | undefined {
  if (ctx.contract.chatWays(model, identity).length > 0) return undefined;
  return skippedForMissingSetting(
    'user',
    `${identity.id} cannot use ${model.kind} ${model.id}, which belongs to a user that the route has to name`,
  );
}

const requestBuilder =
  (ctx: CheckContext, chat: Chat, providers: readonly string[] | undefined): ChatRequestBuilder =>
  (to, way) =>
    chatRequest(ctx, { to, ...chat, providers, way, ...(providers === undefined ? { sentinel: providerGroupNameOf(chat) } : {}) });

const isDirect = ({ model }: Chat): boolean => providerRoutingKind(model) === 'direct';

const endpointCache = memoizePerObject((_ctx: CheckContext) => new Map<string, readonly ChatTarget[]>());

/** Returns the endpoints of a chat. They are cached, because callers compare them with `===`. */
function endpointsOf(ctx: CheckContext, chat: Chat): readonly ChatTarget[] {
  const cache = endpointCache(ctx);
  const cacheKey = chatCacheKey(chat);
  const endpoints = cache.get(cacheKey) ?? ctx.contract.chatWays(chat.model, chat.identity);
  cache.set(cacheKey, endpoints);
  return endpoints;
}

/** Waits until a chat with unknown providers may be sent. Returns the endpoint with which it completed on another node, if any. */
function* waitForTurn(ctx: CheckContext, { to, chat }: AddressedChat): Judging<ChatTarget | undefined> {
  const buildRequest = requestBuilder(ctx, chat, undefined);
  const { model } = chat;
  const send = (node: string) => tryChatEndpoints(toNode(node), endpointsOf(ctx, chat), buildRequest);
  const previous = yield* waitForSentinel(ctx, { model, group: providerGroupNameOf(chat), send }, to.kind === 'node' ? to.id : undefined);
  return previous?.meaning?.code === 'completed' ? previous.endpoint : undefined;
}

function* sendControls(ctx: CheckContext, { to, chat }: AddressedChat, routeProviders: RouteProviders): Judging<readonly string[]> {
  if (!isDirect(chat)) {
    const providers = yield* reachableProviders(ctx, to, routeProviders);
    if (to.kind === 'node') yield* rehearseBuiltIn(ctx, to.id, chat);
    return providers;
  }
  if (chat.stream === true) yield* sendControlChats(ctx, to, routeProviders);
  return routeProviders.providers;
}

/** Returns the providers that a chat may reach, or undefined if they are unknown. Ends the test case if the destination does not respond. */
function* providersReached(ctx: CheckContext, { to, chat }: AddressedChat): Judging<readonly string[] | undefined> {
  const listing = yield* attempt(fetchRouteProviders(ctx, to, chat.model, chat.identity));
  endWithoutResponse(listing);
  const providers = listing.kind === 'value' ? yield* sendControls(ctx, { to, chat }, listing.value) : undefined;
  // A caller that the node rejects reaches no provider, whatever the listings say.
  if (yield* isIdentityRejected(ctx, to, chat.identity)) return [];
  return providers;
}

export interface PreparedChat {
  readonly buildRequest: ChatRequestBuilder;
  /** The endpoints to try, most likely first. */
  readonly endpoints: readonly ChatTarget[];
}

/**
 * Prepares a chat so that it cannot put a failing provider into cooldown. Ends the test case if the chat cannot or must not be sent.
 * - Each provider of a rotation, an autoselect or a stream gets a control chat on the same node.
 * - The members of a route get the chat directly first, unless it is like their control chats.
 * - If the providers are unknown, a single node gets the chat before all other nodes.
 */
export const prepareChat = sharedAcrossCases(addressedChatCacheKey, function* (ctx, sending: AddressedChat): Judging<PreparedChat> {
  const { to, chat } = sending;
  const impossibleResult = whyChatIsImpossible(ctx, chat);
  if (impossibleResult !== undefined) end(impossibleResult);
  const providers = yield* providersReached(ctx, sending);
  const mustWait = providers === undefined && to.kind === 'node';
  const workingEndpoint = mustWait ? yield* waitForTurn(ctx, sending) : undefined;
  const endpoints = endpointsOf(ctx, chat);
  const buildRequest = requestBuilder(ctx, yield* withStreamEnding(ctx, to, chat), providers);
  if (workingEndpoint === undefined) return { buildRequest, endpoints };
  return { buildRequest, endpoints: [workingEndpoint, ...endpoints.filter((endpoint) => endpoint !== workingEndpoint)] };
});

/** Tries the endpoints of a chat in order until the destination knows the route. It ignores how other nodes respond. */
export const tryChat = sharedAcrossCases(addressedChatCacheKey, function* (ctx, sending: AddressedChat): Judging<ChatAttempt> {
  const { buildRequest, endpoints } = yield* prepareChat(ctx, sending);
  return (yield* tryChatEndpoints(sending.to, endpoints, buildRequest)) ?? end(NO_CHAT_ENDPOINT);
});

const sendToEveryNode = (ctx: CheckContext, chat: Chat) =>
  together(probedNodes(ctx.cluster).map(({ id }) => attempt(tryChat(ctx, { to: toNode(id), chat: withAssignedCaller(ctx, id, chat) }))));

/** Returns the first endpoint with which the chat completed on any node. Undefined if there is only one endpoint, or none completed. */
const provenEndpoint = sharedAcrossCases(chatCacheKey, function* (ctx, chat: Chat): Judging<ChatTarget | undefined> {
  const endpoints = endpointsOf(ctx, chat);
  if (endpoints.length < 2) return undefined;
  const attempts = yield* sendToEveryNode(ctx, chat);
  const sentChats = attempts.flatMap((outcome) => (outcome.kind === 'value' ? [outcome.value] : []));
  return endpoints.find((endpoint) => sentChats.some((sent) => sent.endpoint === endpoint && sent.meaning?.code === 'completed'));
});

/** Returns the request that was sent, preferring an endpoint that is known to work. It may end the test case: see {@link prepareChat}. */
export function* sendChat(ctx: CheckContext, to: Destination, chat: Chat): Judging<HttpRequest> {
  const sent = yield* tryChat(ctx, { to, chat });
  // If the most likely endpoint works here, no other node needs to confirm it.
  const isProven = sent.endpoint === endpointsOf(ctx, chat)[0] && sent.meaning?.code === 'completed';
  if (to.kind !== 'node' || isProven) return sent.question;
  const workingEndpoint = yield* provenEndpoint(ctx, chat);
  if (workingEndpoint === undefined || workingEndpoint === sent.endpoint) return sent.question;
  const { buildRequest } = yield* prepareChat(ctx, { to, chat });
  const request = buildRequest(to, workingEndpoint);
  if (request === undefined) return sent.question;
  yield* observe(request);
  return request;
}

/**
 * Returns the providers that a chat may reach through any node. Nodes that reject the caller are ignored. Returns undefined if none of the
 * remaining nodes lists the providers.
 */
function* providersReachedThroughAnyNode(ctx: CheckContext, chat: Chat): Judging<readonly string[] | undefined> {
  const providersByNode = yield* together(
    probedNodes(ctx.cluster).map(function* ({ id }): Judging<readonly string[] | 'refused' | 'unknown'> {
      if (yield* isIdentityRejected(ctx, toNode(id), chat.identity)) return 'refused';
      const listing = yield* attempt(fetchRouteProviders(ctx, toNode(id), chat.model, chat.identity));
      return listing.kind === 'value' ? yield* sendControls(ctx, { to: toNode(id), chat }, listing.value) : 'unknown';
    }),
  );
  const accepting = providersByNode.filter((node) => node !== 'refused');
  const reached = accepting.filter((node) => node !== 'unknown');
  return accepting.length > 0 && reached.length === 0 ? undefined : [...new Set(reached.flat())];
}

/** Sends a chat to every node and then through the balancer. This order makes the results comparable, and spares a provider that has just failed. */
export function* sendThroughBalancer(ctx: CheckContext, chat: Chat): Judging<HttpRequest> {
  const impossibleResult = whyChatIsImpossible(ctx, chat);
  if (impossibleResult !== undefined) end(impossibleResult);
  yield* sendToEveryNode(ctx, chat);
  const to: Destination = { kind: 'balancer' };
  const providers = yield* providersReachedThroughAnyNode(ctx, chat);
  if (providers === undefined) yield* waitForTurn(ctx, { to, chat });
  const proven = yield* provenEndpoint(ctx, chat);
  const endpoints = proven === undefined ? endpointsOf(ctx, chat) : [proven];
  const sent = yield* tryChatEndpoints(to, endpoints, requestBuilder(ctx, yield* withStreamEnding(ctx, to, chat), providers));
  return sent?.question ?? end(NO_CHAT_ENDPOINT);
}
