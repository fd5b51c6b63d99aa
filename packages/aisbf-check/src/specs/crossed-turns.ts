import { filesOf, hasReplied } from '../engine/chat/direct-chats.js';
import { type MemberChat, senderOn, testMember } from '../engine/chat/member-chat.js';
import { attemptName, type MemberTest, type TestedMember, withOwnProbes } from '../engine/chat/member-probes.js';
import { blocksRoute } from '../engine/chat/rehearsal.js';
import { settingsOf } from '../engine/chat/rotation-settings.js';
import { type Turns, type TurnTaker, turnsOnNode } from '../engine/chat/turns.js';
import { type Judging, together } from '../engine/judging.js';
import { hasToolResult } from '../model/chat-purpose.js';
import { memberName } from '../model/member-result.js';
import type { ProbeRequest } from '../model/probe-request.js';
import { predatesRevision } from '../record/probe-revision.js';
import type { SpecResult } from './call-result.js';
import { chatOf, onNode, withMemberAsModel, withSender } from './member-steps.js';
import { routeCallsOf } from './route-calls.js';
import { runAttempt } from './run-test.js';
import type { SpecTest } from './step-call.js';
import { variablesIn } from './variables.js';

// Members that take turns get each other's tool calls, and some accept only ids in their own form. The route hides that rejection by failing
// over. So each such member gets one crossed turn: a direct chat that returns the result of another member's call.

type Tested = TestedMember<SpecResult>;

/** Returns the position of the first step that returns the result of a call which the route made earlier, or -1. */
export function crossedStepOf(test: Pick<SpecTest, 'ctx' | 'spec'>): number {
  const chats = predatesRevision(test.ctx, 14) ? [] : routeCallsOf(test).map(({ step }) => step);
  const crossed = chats.find((step, index) => {
    const { fields } = chatOf(step);
    const captured = chats.slice(0, index).flatMap(({ captures }) => captures.map(({ name }) => name));
    return hasToolResult(fields) && variablesIn(fields['messages']).some((name) => captured.includes(name));
  });
  return crossed === undefined ? -1 : test.spec.steps.indexOf(crossed);
}

const asCrossedTurn = (probe: ProbeRequest): ProbeRequest =>
  probe.kind === 'http' && probe.chat ? { ...probe, chat: { ...probe.chat, crossesTurn: true } } : probe;

interface Crossing {
  /** The member that has made the call. */
  readonly author: TurnTaker;
  readonly receiver: TurnTaker;
}

/** The author's own conversation is shared with its rehearsal, so only the crossed turn is a new chat. */
function* sendCrossedTurn(
  test: SpecTest,
  chat: MemberChat<SpecResult>,
  node: string,
  { author, receiver }: Crossing,
): Judging<readonly Tested[]> {
  const { ctx, spec } = test;
  if (!hasReplied(yield* testMember(ctx, chat, node, author))) return [];
  const direct = withSender(onNode(test, node), yield* senderOn(ctx, node, chat.identity));
  const [ofAuthor, ofReceiver] = [author, receiver].map((member) => withMemberAsModel(direct, routeCallsOf(test), member));
  const index = crossedStepOf(test);
  const step = ofReceiver?.spec.steps[index];
  if (ofAuthor === undefined || step === undefined) return [];
  const { calls } = yield* runAttempt(ofAuthor, attemptName(ctx, chat, 1));
  const captured = calls.find(({ sent }) => sent?.request.step?.source?.step === ofAuthor.spec.steps[index])?.sent?.variables;
  if (captured === undefined) return [];
  const turn = { ...direct, captured, spec: { ...spec, steps: [{ ...step, expect: [], captures: [] }], cleanup: [] } };
  function* send(_node: string, _member: TurnTaker, attempt: string): Judging<SpecResult> {
    const { result } = (yield* withOwnProbes(runAttempt(turn, `${attempt}, after ${memberName(author)}`), asCrossedTurn)).result;
    return { ...result, reason: `after a tool call of ${memberName(author)}, ${result.reason}` };
  }
  const outcome = yield* testMember(ctx, { ...chat, passes: undefined, send }, node, receiver);
  return [{ name: memberName(receiver), node, outcome, isCrossedTurn: true }];
}

/**
 * Gives one crossed turn to each member that has replied in the rehearsal. The tests on all nodes share these chats.
 * Returns those that got an error, or that forbid the route.
 */
export function* crossTurns(
  test: SpecTest,
  memberTest: MemberTest<SpecResult>,
  own: Turns,
  rehearsed: readonly Tested[],
): Judging<readonly Tested[]> {
  const { ctx } = test;
  const { model, identity, nodes, position, send } = memberTest;
  const replied = rehearsed.filter(({ outcome }) => hasReplied(outcome)).map(({ name }) => name);
  const members = own.ranked.filter((member) => replied.includes(memberName(member)));
  if (send === undefined || members.length < 2 || rehearsed.some(blocksRoute) || crossedStepOf(test) === -1) return [];
  const rotations = yield* filesOf(ctx, memberTest, own);
  const crossings = members.map(function* (receiver, index): Judging<readonly Tested[]> {
    const before = [...members.slice(index + 1), ...members.slice(0, index)];
    // The models of one provider are likely to accept each other's calls.
    const author = before.findLast(({ provider }) => provider !== receiver.provider) ?? before.at(-1) ?? receiver;
    // The tests on all nodes have sent the author's conversation through this one.
    const sharedNode = nodes[(own.ranked.indexOf(author) + position) % nodes.length] ?? own.node;
    for (const turns of [yield* turnsOnNode(ctx, { node: sharedNode, model, identity }), own]) {
      const [from, to] = [author, receiver].map((member) => {
        const there = turns.ranked.find((one) => memberName(one) === memberName(member) && !one.hasFailed);
        return there && { ...there, maxTokens: settingsOf(ctx, rotations, member).maxTokens };
      });
      const tested = from && to ? yield* sendCrossedTurn(test, { ...memberTest, send }, turns.node, { author: from, receiver: to }) : [];
      // A link that is closed on another node must not keep the route from this one.
      const isUnsentElsewhere = turns.node !== own.node && tested.some((one) => one.outcome.kind === 'untested' && blocksRoute(one));
      if (tested.length > 0 && !isUnsentElsewhere) return tested;
    }
    return [];
  });
  return (yield* together(crossings)).flat().filter((one) => one.outcome.kind === 'error' || blocksRoute(one));
}

/** The route fails over from a member that rejects a crossed turn, so the test keeps its result, and only notes the error. */
export function withCrossedTurns(result: SpecResult, rehearsed: readonly Tested[]): SpecResult {
  const errors = rehearsed.flatMap(({ name, outcome, isCrossedTurn }) =>
    isCrossedTurn && outcome.kind === 'error' ? [[name, outcome.error] as const] : [],
  );
  if (errors.length === 0 || result.status !== 'pass') return result;
  const { rightMembers = [], memberErrors } = result.data;
  return { ...result, data: { ...result.data, rightMembers, memberErrors: { ...Object.fromEntries(errors), ...memberErrors } } };
}
