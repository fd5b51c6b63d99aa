import { omit, pick } from 'es-toolkit';
import type { Route } from '../../cluster-file/cluster.js';
import type { ModelRef } from '../../contracts/contract.js';
import { memberName } from '../../model/member-result.js';
import type { Observation } from '../../model/observation.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import type { TestCase } from '../../model/test-case.js';
import type { TestResult } from '../../model/test-result.js';
import type { CheckContext, CostPart } from '../check.js';
import { type Judging, observe } from '../judging.js';
import { isEffectAllowed, probedNodes } from '../nodes.js';
import { chatRequest, providerRoutingKind, STREAM_PROMPT } from '../probes/chat.js';
import { toNode } from '../probes/http.js';
import { type ChatKind, sendAndJudgeChat } from './chat-result.js';
import { tryChatTargets } from './chat-targets.js';
import { maxMemberCost, usualMemberCost } from './member-cost.js';
import { testsMembers, withMemberTests } from './member-tests.js';
import { destinationOf, type RouteAndChat, routeAndChatOf } from './route-chat.js';
import { NO_CHAT_ENDPOINT } from './send-chat.js';
import type { TurnTaker } from './turns.js';

type RouteCase = Pick<TestCase, 'route' | 'identity'>;

/** A control chat already shows that each provider completes a chat, which is all that other routes expect. */
const judgesReply = ({ expect }: Route): boolean => expect.status === 200 && (expect.content ?? expect.maxLatencyMs) !== undefined;

function routeWithMemberTests(ctx: CheckContext, testCase: RouteCase): RouteAndChat | undefined {
  const found = testsMembers(ctx) && isEffectAllowed(ctx, 'spends') ? routeAndChatOf(ctx, testCase) : undefined;
  return found !== undefined && judgesReply(found.route) && providerRoutingKind(found.chat.model) !== 'direct' ? found : undefined;
}

/** One failed stream starts a cooldown, so the member gets the stream's prompt without streaming. */
function* sendToMember(ctx: CheckContext, { route, chat }: RouteAndChat, node: string, member: TurnTaker, attempt: number) {
  const { identity } = chat;
  const model: ModelRef = { kind: 'provider', id: member.provider, model: member.model };
  const routePrompt = chat.routePrompt ?? (chat.stream ? STREAM_PROMPT : undefined);
  const options = { identity, model, providers: [member.provider], nth: `${attempt} of ${memberName(member)} in ${route.id}` };
  const sent = yield* tryChatTargets(toNode(node), ctx.contract.chatWays(model, identity), (to, way) =>
    chatRequest(ctx, { ...options, to, way, ...omitUndefined({ routePrompt, maxTokens: member.maxTokens }) }),
  );
  return sent?.question;
}

/**
 * Holds each member that takes turns to an entry of `routes` that has passed. All checks of the entry share these chats.
 * @param judge evaluates a member's chat. `chatResult` says whether it meets the route's `expect`, apart from the limits.
 */
export function* withRouteMemberTests<R extends TestResult>(
  ctx: CheckContext,
  testCase: TestCase,
  result: R,
  judge: (chatResult: TestResult<ChatKind>, observation: Observation | undefined) => R,
): Judging<R> {
  const found = result.status === 'pass' ? routeWithMemberTests(ctx, testCase) : undefined;
  if (found === undefined) return result;
  const { route, chat } = found;
  const expectation = omit(route.expect, chat.stream ? ['streaming', 'schema'] : ['streaming']);
  const routeData = pick(result.data, ['kind', 'candidates', 'responders']);
  const send = function* (node: string, member: TurnTaker, attempt: number): Judging<R> {
    const request = yield* sendToMember(ctx, found, node, member, attempt);
    const chatResult = request === undefined ? NO_CHAT_ENDPOINT : yield* sendAndJudgeChat(ctx, request, {}, expectation);
    const judged = judge(chatResult, request && (yield* observe(request)));
    return { ...judged, data: { ...routeData, ...judged.data } };
  };
  const nodes = probedNodes(ctx.cluster).map(({ id }) => id);
  return yield* withMemberTests(ctx, { model: chat.model, identity: chat.identity, to: destinationOf(testCase), nodes, send }, result);
}

export function maxRouteMemberCost(ctx: CheckContext, testCase: TestCase): readonly CostPart[] {
  const found = routeWithMemberTests(ctx, testCase);
  if (found === undefined) return [];
  const attempts = found.route.expect.maxLatencyMs === undefined ? 1 : 2;
  return maxMemberCost(ctx, `route ${testCase.route} as ${testCase.identity}`, destinationOf(testCase), attempts);
}

export const usualRouteMemberCost = (ctx: CheckContext, testCase: RouteCase): readonly CostPart[] =>
  routeWithMemberTests(ctx, testCase) === undefined ? [] : usualMemberCost(`route ${testCase.route} as ${testCase.identity}`, 1);
