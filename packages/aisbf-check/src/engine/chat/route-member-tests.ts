import { omit, pick } from 'es-toolkit';
import type { Route } from '../../cluster-file/cluster.js';
import { memberName } from '../../model/member-result.js';
import type { Observation } from '../../model/observation.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import type { HttpRequest } from '../../model/probe-request.js';
import type { TestCase } from '../../model/test-case.js';
import type { TestResult } from '../../model/test-result.js';
import type { CheckContext, CostPart } from '../check.js';
import { type Judging, observe } from '../judging.js';
import { isEffectAllowed, nodesOfRun, probedNodes } from '../nodes.js';
import { type ChatOptions, chatRequest, providerRoutingKind, STREAM_PROMPT } from '../probes/chat.js';
import { toNode } from '../probes/http.js';
import { tryChatEndpoints } from './chat-endpoints.js';
import { controlledRoute } from './controlled-route.js';
import { reachableProviders } from './disabled-providers.js';
import { type ChatKind, sendAndJudgeChat } from './judge-chat.js';
import { maxMemberCost, usualMemberCost } from './member-cost.js';
import type { MemberTest } from './member-probes.js';
import { testsMembers, withMemberTests } from './member-tests.js';
import { destinationOf, type RouteAndChat, routeAndChatOf } from './route-chat.js';
import { NO_CHAT_ENDPOINT } from './send-chat.js';

type RouteCase = Pick<TestCase, 'route' | 'identity'>;

/** A control chat already shows that each provider completes a chat, which is all that other routes expect. */
const judgesReply = ({ expect }: Route): boolean => expect.status === 200 && (expect.content ?? expect.maxLatencyMs) !== undefined;

function routeWithMemberTests(ctx: CheckContext, testCase: RouteCase): RouteAndChat | undefined {
  const found = testsMembers(ctx) && isEffectAllowed(ctx, 'spends') ? routeAndChatOf(ctx, testCase) : undefined;
  return found !== undefined && judgesReply(found.route) && providerRoutingKind(found.chat.model) !== 'direct' ? found : undefined;
}

type Addressed = Pick<ChatOptions, 'identity' | 'model' | 'providers' | 'nth' | 'maxTokens'>;

/** One failed stream starts a cooldown, so a member gets the stream's prompt without streaming. */
function* sendPrompt(ctx: CheckContext, { chat }: RouteAndChat, node: string, options: Addressed): Judging<HttpRequest | undefined> {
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

/**
 * Holds each member that takes turns to an entry of `routes` that has got a reply. All checks of the entry share these chats.
 * @param judge evaluates a member's chat. `chatResult` says whether it meets the route's `expect`, apart from the limits.
 */
export function* withRouteMemberTests<R extends TestResult>(
  ctx: CheckContext,
  testCase: TestCase,
  own: { readonly result: R; readonly chat: HttpRequest | undefined },
  judge: (chatResult: TestResult<ChatKind>, observation: Observation | undefined) => R,
): Judging<R> {
  const { result } = own;
  const found = routeWithMemberTests(ctx, testCase);
  if (found === undefined) return result;
  const { route, chat } = found;
  const expectation = omit(route.expect, chat.stream ? ['streaming', 'schema'] : ['streaming']);
  const routeData = pick(result.data, ['kind', 'candidates', 'responders']);
  const sendAndJudge = function* (node: string, options: Addressed): Judging<R> {
    const request = yield* sendPrompt(ctx, found, node, options);
    const chatResult = request === undefined ? NO_CHAT_ENDPOINT : yield* sendAndJudgeChat(ctx, request, {}, expectation);
    const judged = judge(chatResult, request && (yield* observe(request)));
    return { ...judged, data: { ...routeData, ...judged.data } };
  };
  const { model, identity } = chat;
  const test: MemberTest<R> = {
    call: `route ${route.id} as ${identity.id}`,
    model,
    identity,
    to: destinationOf(testCase),
    nodes: nodesOfRun(
      ctx,
      probedNodes(ctx.cluster).map(({ id }) => id),
    ),
    position: ctx.cluster.routes.indexOf(route),
    send: (node, member, attempt, sender) =>
      sendAndJudge(node, {
        identity: sender,
        model: { kind: 'provider', id: member.provider, model: member.model },
        providers: [member.provider],
        nth: `${attempt} of ${memberName(member)} in ${route.id}`,
        maxTokens: member.maxTokens,
      }),
    *repeat(node, attempt) {
      const providers = yield* reachableProviders(ctx, toNode(node), yield* controlledRoute(ctx, { node, model, identity }));
      return yield* sendAndJudge(node, { identity, model, providers, nth: attempt });
    },
  };
  return yield* withMemberTests(ctx, test, own);
}

export function maxRouteMemberCost(ctx: CheckContext, testCase: TestCase): readonly CostPart[] {
  const found = routeWithMemberTests(ctx, testCase);
  if (found === undefined) return [];
  return maxMemberCost(ctx, `route ${testCase.route} as ${testCase.identity}`, destinationOf(testCase), 1);
}

export const usualRouteMemberCost = (ctx: CheckContext, testCase: RouteCase): readonly CostPart[] =>
  routeWithMemberTests(ctx, testCase) === undefined ? [] : usualMemberCost(`route ${testCase.route} as ${testCase.identity}`, 1);
