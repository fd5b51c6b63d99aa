import { omit } from 'es-toolkit';
import type { Route } from '../../cluster-file/cluster.js';
import { memberName } from '../../model/member-result.js';
import type { Observation } from '../../model/observation.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import type { Destination, HttpRequest } from '../../model/probe-request.js';
import type { TestResult } from '../../model/test-result.js';
import { predatesRevision } from '../../record/probe-revision.js';
import type { CheckContext } from '../check.js';
import { attempt, end, type Judging, observe, together } from '../judging.js';
import { globalIdentities, nodesOfRun, nodesReachedThrough, probedNodes } from '../nodes.js';
import { type ChatOptions, chatRequest, declaredRouteOf, modelName, providerRoutingKind, STREAM_PROMPT } from '../probes/chat.js';
import { toNode } from '../probes/http.js';
import { NO_CHAT_ENDPOINT, tryChatEndpoints } from './chat-endpoints.js';
import { controlledRoute } from './controlled-route.js';
import { reachableProviders } from './disabled-providers.js';
import { type Chat, providerGroupNameOf } from './identity-chat.js';
import { type ChatKind, sendAndJudgeChat } from './judge-chat.js';
import { senderOn } from './member-chat.js';
import type { MemberTest } from './member-probes.js';
import { blockRejectedStream, blocksRoute, failureIn, rehearse, withheldFor } from './rehearsal.js';
import { standInOn } from './stand-in.js';
import { turnsOnNode } from './turns.js';

// Sends the chat of an entry of `routes`, or of a built-in check, to the members of its route.

/** A control chat already shows that each provider completes a chat, which is all that other routes expect. */
export function judgesReply(ctx: CheckContext, { expect }: Pick<Route, 'expect'>): boolean {
  const hasOwnChat = (expect.prompt !== undefined || expect.streaming === true) && !predatesRevision(ctx, 12);
  return expect.status === 200 && (hasOwnChat || (expect.content ?? expect.maxLatencyMs) !== undefined);
}

type Addressed = Pick<ChatOptions, 'identity' | 'model' | 'providers' | 'nth' | 'maxTokens' | 'stream' | 'sentinel'>;

/** One failed stream starts a cooldown, so a member gets the stream's prompt without streaming. */
function* sendPrompt(ctx: CheckContext, chat: Chat, node: string, options: Addressed): Judging<HttpRequest | undefined> {
  const routePrompt = chat.routePrompt ?? (chat.stream ? STREAM_PROMPT : undefined);
  const sent = yield* tryChatEndpoints(toNode(node), ctx.contract.chatWays(options.model, options.identity), (to, way) => {
    const request = chatRequest(ctx, { ...options, to, way, ...omitUndefined({ routePrompt }) });
    // After a late chat through the route, the runner would withhold the one that tells a slow member from a cold start.
    return request?.chat === undefined || request.chat.kind === 'direct'
      ? request
      : { ...request, chat: omit(request.chat, ['lateAfterMs']) };
  });
  return sent?.question;
}

export function routeMemberTest<R extends TestResult>(
  ctx: CheckContext,
  { route, chat }: { readonly route: Pick<Route, 'id' | 'expect'>; readonly chat: Chat },
  to: Destination,
  judge: (chatResult: TestResult<ChatKind>, observation: Observation | undefined) => R,
): MemberTest<R> {
  const { model, identity } = chat;
  const call = `route ${route.id} as ${identity.id}`;
  const unstreamed = { ...omit(route.expect, chat.stream ? ['streaming', 'schema'] : ['streaming']), isForStream: chat.stream === true };
  const judgeChat = function* (request: HttpRequest | undefined): Judging<R> {
    if (request === undefined) return judge(NO_CHAT_ENDPOINT, undefined);
    return judge(yield* sendAndJudgeChat(ctx, request, {}, request.chat?.stream ? route.expect : unstreamed), yield* observe(request));
  };
  const allNodes = probedNodes(ctx.cluster).map(({ id }) => id);
  const position = ctx.cluster.routes.findIndex(({ id }) => id === route.id);
  return {
    call,
    model,
    identity,
    to,
    nodes: nodesOfRun(ctx, allNodes),
    isBuiltIn: !judgesReply(ctx, route),
    hasTestOnEachNode: true,
    position: Math.max(0, position),
    *send(node, member, tryName, sender) {
      const direct = { kind: 'provider', id: member.provider, model: member.model } as const;
      const nth = `${tryName} of ${memberName(member)} in ${route.id}`;
      const options = { identity: sender, model: direct, providers: [member.provider], nth, maxTokens: member.maxTokens };
      return yield* judgeChat(yield* sendPrompt(ctx, chat, node, options));
    },
    *repeat(node, nth) {
      const listed = yield* attempt(controlledRoute(ctx, { node, model, identity }));
      const providers = listed.kind === 'value' ? yield* reachableProviders(ctx, toNode(node), listed.value) : undefined;
      const isStream = chat.stream === true && !predatesRevision(ctx, 12);
      const options = { identity, model, providers, nth, sentinel: providerGroupNameOf(chat), ...(isStream && { stream: chat.stream }) };
      return yield* judgeChat(yield* sendPrompt(ctx, chat, node, options));
    },
  };
}

/** A member whose model has had the control chat knows a built-in prompt. */
function* rehearsalOf(ctx: CheckContext, node: string, chat: Chat) {
  const [global] = globalIdentities(ctx.cluster);
  const declared = declaredRouteOf(ctx, chat);
  if (global === undefined || predatesRevision(ctx, 12) || (declared?.expect.status ?? 200) !== 200) return undefined;
  const { model, identity, routePrompt } = chat;
  const routeAndChat: Parameters<typeof routeMemberTest>[1] =
    declared !== undefined && judgesReply(ctx, declared)
      ? { route: declared, chat }
      : { route: { id: modelName(model), expect: { status: 200 } }, chat: { identity: global, model } };
  const test = routeMemberTest(ctx, routeAndChat, toNode(node), (result) => result);
  const turns = yield* turnsOnNode(ctx, { node, model, identity });
  const tested = yield* rehearse(ctx, test, turns, (one) => routePrompt === undefined && !one.hasFailed && one.model === one.controlModel);
  return { test, turns, tested: routeAndChat.chat.stream ? blockRejectedStream(ctx, turns, tested) : tested };
}

/** Ends the test case if the chat must not go through its route. */
export function* rehearseBuiltIn(ctx: CheckContext, node: string, chat: Chat): Judging<void> {
  const blocking = (yield* rehearsalOf(ctx, node, chat))?.tested.find(blocksRoute);
  if (blocking !== undefined) end(withheldFor(blocking));
}

/** Returns the failure of a stream that its route did not get, because every member has rejected it. */
export function* rejectionOfStream(ctx: CheckContext, to: Destination, chat: Chat): Judging<TestResult<ChatKind> | undefined> {
  if (chat.stream !== true || providerRoutingKind(chat.model) === 'direct' || predatesRevision(ctx, 14)) return undefined;
  const rehearsals = yield* together(nodesReachedThrough(ctx, to).map((node) => rehearsalOf(ctx, node, chat)));
  return failureIn(rehearsals.flatMap((rehearsal) => rehearsal?.tested ?? []).filter(({ blocksStream }) => blocksStream));
}

/** Returns the chat that takes the place of a route's own, if that route would lock a provider. */
export function* chatOfStandIn(ctx: CheckContext, to: Destination, chat: Chat): Judging<Chat | undefined> {
  const { model, identity } = chat;
  if (providerRoutingKind(model) === 'direct' || predatesRevision(ctx, 13)) return undefined;
  for (const node of nodesReachedThrough(ctx, to)) {
    const { ranked } = yield* turnsOnNode(ctx, { node, model, identity });
    const rehearsal = ranked.some(({ denial }) => denial !== undefined) ? yield* rehearsalOf(ctx, node, chat) : undefined;
    if (rehearsal === undefined || rehearsal.tested.some(blocksRoute)) continue;
    const { member } = (yield* standInOn(ctx, { ...rehearsal.test, identity }, rehearsal.turns, rehearsal.tested)) ?? {};
    if (member === undefined) continue;
    const direct = { kind: 'provider', id: member.provider, model: member.model } as const;
    return { ...omit(chat, ['stream']), identity: yield* senderOn(ctx, node, identity), model: direct };
  }
  return undefined;
}
